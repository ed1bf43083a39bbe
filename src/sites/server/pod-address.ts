/**
 * Finds settings that suggest that a server listens only at its pod's IP address. Most uses of that address mean
 * something else, such as where peers reach a cache, and must not change, so a setting counts only with good evidence.
 */
import { short } from '../../base/text.ts';
import type { Container } from '../../manifests/objects.ts';

/**
 * Matches the whole name of a setting that is plainly for the server's own listener, such as `--bind`, `SERVER_ADDRESS`
 * or `KC_HTTP_HOST`. Any other word in the name may stand for another listener, except a prefix before `http`.
 */
const IS_OWN =
  /^-*(?:(?:.*[-_.])?https?|server|web)?[-_.]?(?:host|bind|listen|addr|address)(?:[-_.]?(?:host|addr|address|ip))?$/i;
const LISTENS = /listen|bind/i;
/** Matches the words which show that an address is only announced, or that its port is for the server's own peers. */
const IS_FOR_PEERS = /advertis|announce|public|external|cluster|peer|gossip|jgroups/i;
/** Matches a reference to a variable, as `$(NAME)`, `${NAME}` or `$NAME`, and the parts of a URL around it. */
const REFERENCE = /(?<scheme>:\/\/\[?)?\$[({]?(?<name>\w+)[)}]?\]?(?::(?<port>\d+))?/g;

/** How a setting uses the pod's address. */
interface Use {
  /** The name of the variable or flag. */
  readonly label: string;
  readonly port?: string | undefined;
  readonly isUrl?: boolean;
}

/**
 * Looks for a variable or an argument that may make the container listen on this port only at the pod's IP address. The
 * result says where to look, and quotes no value, which may be secret.
 */
export function settingWithPodAddress({ env, args, command }: Container, port: number): string | undefined {
  const addresses = new Set(
    env
      .filter(({ valueFrom }) => valueFrom?.fieldRef?.fieldPath.startsWith('status.podIP') === true)
      .map(({ name }) => name),
  );
  const listensIn = (label: string, value: string): boolean =>
    value
      .matchAll(REFERENCE)
      .some(
        ({ groups = {} }) =>
          addresses.has(groups['name'] ?? '') &&
          isListener({ label, port: groups['port'], isUrl: groups['scheme'] !== undefined }, port),
      );
  const variable = env.find(({ name, value = '' }) =>
    addresses.has(name) ? isListener({ label: name }, port) : listensIn(name, value),
  );
  if (variable !== undefined) return `its variable ${short(variable.name)}`;
  const words = [command, args].flat().flatMap((each) => (typeof each === 'string' ? each.split(/\s+/) : []));
  // Find the flag that a word belongs to: the part before its equals sign, or else the previous word.
  const labelAt = (index: number): string => /^([^=$]*)=/.exec(words[index] ?? '')?.[1] ?? words[index - 1] ?? '';
  return words.some((word, index) => listensIn(labelAt(index), word)) ? 'its arguments' : undefined;
}

function isListener({ label, port, isUrl = false }: Use, checkedPort: number): boolean {
  if (IS_FOR_PEERS.test(label)) return false;
  // A URL usually tells clients where to call, as OpenBao's BAO_API_ADDR does, so its port is no evidence by itself.
  if (isUrl && !LISTENS.test(label)) return false;
  return port === undefined ? IS_OWN.test(label) : Number(port) === checkedPort;
}
