// These commands share one bundle, so that the package has the simulator only once.
export { runSimFuzz } from './fuzz.ts';
export { runSimList } from './list.ts';
export { runSimRun } from './run.ts';
export { runSimSize } from './size.ts';
