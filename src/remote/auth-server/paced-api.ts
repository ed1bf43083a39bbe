import type { User } from '../../login/credentials/user.ts';
import { AuthApi, type AuthServerPlace } from './auth-api.ts';

export class PacedApi extends AuthApi {
  constructor(place: AuthServerPlace, user: User, ended: AbortSignal) {
    super(place, user, ended, { isPaced: true });
  }
}
