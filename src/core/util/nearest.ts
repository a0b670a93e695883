export { findClosestMatch } from "ovsdb-client-ts/internal";
