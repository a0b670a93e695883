import { comparePrerequisites } from "./prerequisites.ts";

comparePrerequisites("sid");
