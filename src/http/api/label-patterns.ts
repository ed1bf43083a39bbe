import { DNS_SUBDOMAIN, LABEL_NAME } from '../../base/metadata.ts';

/** The source of a pattern without `^` and `$`. */
const within = ({ source }: RegExp): string => source.slice(1, -1);

const NAME = within(LABEL_NAME);
const KEY = `(?:(?=[^/]{1,253}/)${within(DNS_SUBDOMAIN)}/)?${NAME}`;
const BLANKS = '[ \\t\\r\\n]*';
const VALUE = `${BLANKS}(?:${NAME}${BLANKS})?`;
const VALUES = `\\((?!${BLANKS}\\))${VALUE}(?:,${VALUE})*\\)${BLANKS}`;
const COMPARED = `${BLANKS}(?:==?|!=)${VALUE}|[ \\t\\r\\n]+(?:not)?in${BLANKS}${VALUES}|${BLANKS}`;
const CONDITION = `${BLANKS}(?:!${BLANKS}${KEY}${BLANKS}|${KEY}(?:${COMPARED}))`;

/** For the OpenAPI document only. The parsers that check requests give better error messages. */
export const LABEL_KEY_PATTERN = `^${KEY}$`;
export const LABEL_VALUE_PATTERN = `^(?:${NAME})?$`;
export const SELECTOR_PATTERN = `^(?:${CONDITION}(?:,${CONDITION})*|${BLANKS})$`;
