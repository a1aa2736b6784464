/** Tells the senders in a messenger's export from the roles in a data set. */
import { isFields } from './fields.ts';
import { isKnownRole, saidInMessage } from './messages.ts';

export const otherChat: string =
  'a chat export in an unsupported format: the model would learn the names and phone numbers of its senders. ' +
  'Export it as JSON (Telegram, Discord), or convert it to JSON Lines: "messages" with the roles "user" and ' +
  '"assistant", or "text" to train on it as it is';

export const phone: RegExp = /^\+?\(?\d[\d ()‑-]{6,20}\d$/;

/** A message of JSON with a date or a phone number, as messengers write them and plays do not. */
const isSentMessage = (message: unknown, speaker: string): boolean =>
  phone.test(speaker) ||
  (isFields(message) &&
    Object.entries(message).some(
      ([name, value]) =>
        /date|time|^ts$|^created|^sent/i.test(name) &&
        /^\d{10}|\d[./-]\d+[./-]\d|\b20\d\d /.test(String(value)),
    ));

/** Roles in a data set, which name nobody. */
const anonymous =
  /^(agent|customer|client|support|operator|doctor|patient|teacher|tutor|student|(speaker|user)?[ _]?(\d\d?|[a-z]))$/i;

export const namesSender = (message: unknown): boolean =>
  saidInMessage(message).some(
    ({ role }) =>
      role !== undefined && !isKnownRole(role) && !anonymous.test(role) && isSentMessage(message, role),
  );
