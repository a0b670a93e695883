import { comparePrerequisites } from "./prerequisites.ts";

comparePrerequisites("26.03.1");
