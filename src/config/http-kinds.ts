export { WEB_URL, WORD } from './kinds.ts';
