import * as z from 'zod';

/** A map of strings, which the API server leaves out if it is empty. */
export const STRINGS = z.record(z.string(), z.string()).default({});

/** The fields that Muster reads in the `metadata` of a stored object. */
export const OBJECT_METADATA = z.object({
  name: z.string(),
  uid: z.string(),
  resourceVersion: z.string(),
  labels: STRINGS,
  annotations: STRINGS,
  deletionTimestamp: z.string().optional(),
});
