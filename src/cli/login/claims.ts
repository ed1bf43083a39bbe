import { ExplainedError } from '../../base/text.ts';
import { Profiles } from '../../login/profile/profile.ts';
import { ExitCode } from '../../process/exit-code.ts';
import { GROUP_OVERAGE, hasGroupOverage } from '../../security/group-overage.ts';
import { attempt, warn } from '../../terminal/complain.ts';
import { standardOutput } from '../../terminal/standard-output.ts';
import { escapedJson } from '../../terminal/text.ts';

const COMMAND = 'muster whoami';

/** `muster whoami --claims`: prints the claims of the last id token as JSON. It asks no server, and never prints the token. */
export async function runClaims(): Promise<ExitCode> {
  return attempt(COMMAND, async () => {
    const users = (await new Profiles().all()).map(({ user }) => user);
    const user = users.find((each) => each.type === 'oidc');
    if (user === undefined) {
      throw new ExplainedError(
        users.length === 0
          ? await new Profiles().notSignedIn()
          : 'your login has no claims, because it was not made at an identity provider',
      );
    }
    const { decodeJwt } = await import('jose');
    const claims = decodeJwt(user.idToken);
    standardOutput().write(`${escapedJson(JSON.stringify(claims, undefined, 2))}\n`);
    if (hasGroupOverage(claims)) warn(COMMAND, GROUP_OVERAGE);
    return ExitCode.ok;
  });
}
