/** The forms of the values that both the flags of `muster sidecar` and sites.yaml have. */

export const NAMESPACE = /^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/;
export const GATEWAY = /^(?<namespace>[a-z\d][a-z\d-]{0,62})\/(?<name>[a-z\d][a-z\d.-]{0,252})$/;
/**
 * Splits an image reference into name, tag and digest. A colon before the last slash belongs to the registry's port.
 */
export const IMAGE =
  /^(?<newName>\w[\w.-]*(?::\d+(?=\/))?(?:\/[a-z\d][a-z\d._-]*)*)(?::(?<newTag>\w[\w.-]*))?(?:@(?<digest>sha256:[\da-f]{64}))?$/;
