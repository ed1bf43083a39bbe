import {
  type ChangeDescription,
  describeChange,
  fieldName,
  fieldValue,
} from '../../http/ui/pages/change-description.ts';
import type { ListedEvent } from '../../remote/agent/agent-api.ts';
import { type Style, styled } from '../../terminal/table.ts';
import { visible } from '../../terminal/text.ts';
import { dateTime } from '../../terminal/time.ts';

const STYLES: Readonly<Record<ChangeDescription['icon'], Style | undefined>> = {
  healthy: 'good',
  suspected: 'warning',
  dead: 'bad',
  left: 'faint',
  note: undefined,
};

/** Formats an event as one line, safe to print: `2026-11-21 12:30:01 prod-eu changed: label env dev -> prod`. */
export function eventLine(event: ListedEvent, color: boolean): string {
  const { icon, text } = describeChange(event);
  const details = event.changes.map((change) => {
    const [from, to] = [change.from, change.to].map((value) => fieldValue(change.field, value));
    const hasValues = from !== undefined || to !== undefined;
    return `${fieldName(change)}${hasValues ? ` ${from || 'none'} -> ${to || 'none'}` : ''}`;
  });
  const what = styled(visible(text), STYLES[icon], color);
  const more = details.length === 0 ? '' : visible(`: ${details.join(', ')}`);
  return `${dateTime(new Date(event.at))} ${visible(event.id)} ${what}${more}`;
}
