import { warn } from '../../terminal/complain.ts';

export function warnOfLogin(message: string): void {
  warn('muster login', message);
}
