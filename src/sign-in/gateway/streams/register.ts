import type { FastifyInstance } from 'fastify';
import { registerChannels } from '../../../http/middleware/channel-socket.ts';
import { FairPlaces } from '../../../http/middleware/fair-places.ts';
import type { AuthConfig } from '../../../platform/config/auth.ts';
import { subscriberOf } from '../../../platform/net/client-network.ts';
import type { Login } from '../../auth/browser/login.ts';
import { hasLoginEnded } from '../../auth/identity/identity.ts';
import { requestOrigin } from '../../auth/request-origin.ts';
import { ClusterChannels, type ClusterChannelsOptions } from './cluster-channels.ts';
import { MemberWatches } from './member-watches.ts';
import { KIND_NAMES, kindOf } from './subscription.ts';

/** The most bytes that are held for objects that have arrived only in part, for all clients together. */
const MAX_HELD_BYTES = 32 << 20;

interface LiveOptions extends Pick<ClusterChannelsOptions, 'clusters' | 'signIns' | 'requests' | 'logger'> {
  readonly login: Login;
  readonly agent: AuthConfig['agent'];
}

/** Serves the memberlist, and watches, logs and terminals of all clusters as channels of `/ws`. */
export function registerLive(app: FastifyInstance, { login, agent, ...options }: LiveOptions): void {
  const memory = new FairPlaces(MAX_HELD_BYTES);
  registerChannels(app, {
    route: { config: { access: 'open' }, onRequest: login.admit },
    kinds: KIND_NAMES,
    // Confirm an `unsubscribe` for an unknown channel, because the cluster may have ended that channel a moment ago.
    unknownChannel: 'confirm',
    logger: options.logger,
    now: () => Date.now(),
    begin: (socket, request) => {
      const { ip } = request;
      const identify = async () => login.identify(request);
      login.follow(request, socket.closed, () => socket.endLogin());
      const members = new MemberWatches(socket, agent, ip);
      const clusters = new ClusterChannels({
        ...options,
        socket,
        client: subscriberOf(ip),
        origin: requestOrigin(request),
        identify,
        memory,
      });
      return {
        sourceOf: (name, payload) =>
          kindOf(name) === 'watch' && !Object.hasOwn(Object(payload), 'cluster') ? members : clusters,
        hasLoginEnded: async () => hasLoginEnded(identify),
      };
    },
  });
}
