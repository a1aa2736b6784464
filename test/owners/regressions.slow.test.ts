import { test } from 'node:test';
import { holds } from './holds.ts';

/** What random sequences have found, shortened. */
const regressions = {
  'a locked catalog of parts ends no peer':
    'privacy+parts+mixed 605: start founder; start friend; wait 4; sleep founder; wait 7; sleep friend; wait 7; stop founder; wait 1.5; hold friend; wait 0.6; start founder; wait 0.6; wake founder; wait 7; wake friend',
  'a locked secret ends no peer that downloads its model':
    'privacy+parts+always-on 962: start founder; stop founder; wait 7; fill friend nearly; wait 0.02; start founder; wait 0.02; start friend; wait 0.02; hold friend; wait 7; free friend',
  'a restored host gets its rounds from a resting volunteer':
    'privacy+pools 794: start founder; start friend; wait 4; start friend spent; wait 0.6; backup founder; wait 0.003; sleep friend; wait 4; hold friend; wait 0.1; wake friend; wait 7; restore founder',
  'a site that is refused for --no-memorize continues with --memorize':
    'secure+study+always-on 883: start founder; start friend; start third; wait 10; crash third; wait 0.6; start friend no-memorize; wait 7; edit founder protected; wait 0.003; edit friend more; wait 0.1; start third; wait 0.1; start friend memorize; wait 0.1; edit founder original',
  'an interrupted private start keeps the data protected':
    'study 367: start founder; start friend private; start friend no-memorize',
  'a missing voter is named as the cause of a stall while another has a new vote key':
    'amend+three 2: start founder; start friend; start third; wait 8; stop third; wait 14; backup friend; restore friend; wait 14; exclude third; wait 10',
  'a host whose files are locked encodes its delta once':
    'pools 1: start founder; start friend; wait 7; exclude friend; hold founder',
  'files that are locked during an amendment end no peer':
    'privacy+amend 2: start founder; start friend; wait 7; amend founder rate; hold founder; hold friend',
  'a peer that inherits the vote from a vanished founder reports that it is alone':
    'parts+study+always-on 772: start founder; start friend; wait 0.6; sleep friend; wait 7; vanish founder; wait 7; wake friend',
  'a host that is restored from before an amendment gets it from its volunteer':
    'pools 1: start founder; start friend; wait 4; backup founder; amend founder rate; wait 4; restore founder',
  'a peer that still lacks the settings of its run can be backed up and restored':
    'pools 1: start founder; stop founder; start friend; backup friend; restore friend',
  'a refused private start leaves the data usable':
    'secure 1: start founder; start friend; start third private; wait 1',
  'a masked run finishes when the budget of one site ends early':
    'privacy+secure 1: start founder; start friend; start third spent; wait 10',
  'a readmission just after an amendment counts in its successor':
    'pools 1: start founder; start friend; wait 4; stop friend; exclude friend; amend founder rate; readmit friend; wait 4',
  'an exclusion on a full disk is no uncaught error':
    'pools 1: start founder; start friend; wait 1.5; exclude friend; fill founder wholly; wait 1',
  'a step without a quorum on a full disk is no uncaught error':
    'study 102: start founder; start friend; wait 10; crash founder; wait 4; fill friend wholly; wait 4',
  'an amendment is refused while its run is taken back for unusable data':
    'amend+study+turns 641: start founder; edit founder unusable; wait 7; amend founder rate',
  'a peer is stopped just as its dial is refused':
    'turns 944: start founder; crash founder; start friend; sleep friend; wait 4; stop friend',
};
for (const [name, text] of Object.entries(regressions)) test(name, () => holds(text));
