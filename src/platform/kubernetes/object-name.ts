import { hash } from 'node:crypto';
import { DNS_SUBDOMAIN } from '../../base/metadata.ts';

/**
 * Matches the names that this module makes up. An id of this form gets a new name too, so that it cannot take the name
 * of another member.
 */
const MADE = /-m[0-9a-f]{16}$/;
/**
 * The most characters that a made-up name takes from the id. The name is then also valid as a DNS label, which has at
 * most 63 characters.
 */
const MAX_READABLE = 44;

/**
 * The name of Kubernetes objects for a member: its id if that is a valid name, otherwise the valid characters of the id
 * and a hash. Different ids have different names.
 */
export function objectName(id: string): string {
  if (id.length <= 253 && DNS_SUBDOMAIN.test(id) && !MADE.test(id)) return id;
  const readable = id
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .slice(0, MAX_READABLE)
    .replaceAll(/^-|-$/g, '');
  const digest = hash('sha256', id, 'hex').slice(0, 16);
  return `${readable || 'member'}-m${digest}`;
}
