import { comparePrerequisites } from "./prerequisites.ts";

comparePrerequisites("23.03.1");
