export { TARGETS } from './kinds.ts';
