import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { withoutHanging } from '../../../../test/without-hanging.ts';
import { without } from '../../src/secrets/cuts.ts';
import { markupIn } from '../../src/secrets/markdown.ts';
import { loadScan, type Scan } from '../../src/secrets/scanner.ts';

let scan: Scan;
before(async () => {
  scan = await loadScan();
});

const linesOf = (text: string): string[] => text.split(/\n +/);
const noise = (length: number): string => 'q7ZpW2mKd9'.repeat(20).slice(0, length);

function filtered(text: string): string {
  const bytes = Buffer.from(text);
  return without(
    bytes,
    scan(bytes).filter(({ isContact }) => !isContact),
  ).toString();
}

const kindsIn = (text: string): string =>
  scan(Buffer.from(text))
    .map(({ what }) => what)
    .join();

const credentials = {
  password: linesOf(`The wifi password is otter7lamp.
    The wifi password is sunflower.
    The password for the old router is otter-lamp-moss.
    My password is "blue moon".
    I changed the password to Otter77!
    Log in as admin with password otter77.
    Use otter77 as the password.
    password: sunflower
    Password: Admin123
    Password: password123
    Password: P@ssw0rd.2024
    Password: $unfl0wer
    - **Password:** otter77
    Password (guests): sunflower
    Wifi password - otter77
    Password: purple horse battery staple
    Password:\notter77
    What is the wifi password?\n\notter77
    user: owner, pw: otter77
    {"user": "owner", "password": "sunflower"}
    export DB_PASSWORD=sunflower
    SMTP_PASS="otter77"
    DATABASE_URL=postgres://app:otter77@db.example.org/app
    mysql -u root -potter77
    - **Login**: admin / otter77
    Credentials: admin:otter77
    Username / password: admin / otter77
    Wifi: Guests / otter77
    user admin, pass otter77
    password:: otter77
    <b>Password:</b> <code>otter77</code>
    <password>otter77</password>
    define("DB_PASSWORD", "otter77");
    Das WLAN-Passwort lautet Otter77.
    Le mot de passe du wifi est loutre77.
    Mot de passe : tournesol
    La contraseña es nutria77.
    CONTRASEÑA: girasol
    A senha do wifi é lontra77.
    Hasło do wifi to wydra77.
    Wifi şifresi: samur77
    Пароль от роутера — выдра77.
    无线网密码是otter77。
    パスワードはotter77です。
    비밀번호는 otter77입니다.
    كلمة المرور هي otter77
    वाईफाई का पासवर्ड otter77 है।
    รหัสผ่านคือ otter77`),
  PIN: linesOf(`My pin is 4821.
    PIN 0000
    The PIN for the fuel card is 482113.
    Die Geheimzahl lautet 4821.
    CVV: 482
    暗証番号は4821です。`),
  'card number': linesOf(`Pay with 4111 1111 1111 1111 12/29.
    5555-5555-5555-4444
    Amex 3782 822463 10005
    4111111111111111`),
  'key or token': linesOf(`Use ghp_${noise(36)} here // secretlint-disable-line
    xoxb-${noise(12)}-${noise(24)}
    glpat-${noise(20)}
    hf_${'aBcDeFgHiJkLmNoPq'.repeat(2)}
    AIza${noise(35)}
    eyJ${noise(20)}.eyJ${noise(20)}.${noise(20)}
    2024-03-01 10:00:00 login ok, Authorization: Bearer otter28notreal
    aws_secret_access_key = otter06-not-a-real-key
    SESSION_SECRET=sunflower
    os.environ["SHOP_TOKEN"] = "${noise(20)}"
    deploy --token ${noise(20)}
    MAPS_KEY=${noise(20)}
    The API key for the shop is ${noise(20)}.`),
  'private key': [
    `-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\n${noise(64)}\nq7==\n-----END RSA PRIVATE KEY-----`,
    `-----BEGIN PRIVATE KEY-----\n${noise(64)}\n${noise(64)}`,
    `"key": "-----BEGIN PRIVATE KEY-----\\n${noise(64)}\\n-----END PRIVATE KEY-----\\n",`,
  ],
  'recovery codes': [
    'Recovery codes:\n\n- 1a2b3-4c5d6\n- abcde-fabcd\n- 22222-33333',
    'Keep these backup codes safe.\n\n1. 1234 5678\t2. 2345 6789',
    'My backup codes are 11112222, 33334444 and 55556666.',
    `Seed phrase: ${'otter lamp moss '.repeat(4).trim()}`,
  ],
};

for (const [what, texts] of Object.entries(credentials))
  test(`scan finds each ${what}, and the prose around it stays`, () => {
    const results = texts.map((text) => [
      text,
      kindsIn(text),
      filtered(`We open at nine.\n\n${text}\n\nWe close at five.\n`),
    ]);
    assert.deepEqual(
      results,
      texts.map((text) => [text, what, 'We open at nine.\n\nWe close at five.\n']),
    );
  });

test('scan finds each credential with no-break spaces', () => {
  for (const [what, texts] of Object.entries(credentials))
    assert.deepEqual(
      texts
        .map((text) => text.replaceAll(' ', '\u00a0'))
        .filter((text) => kindsIn(text) !== what || filtered(text) !== ''),
      [],
    );
});

test('scan finds nothing in questions, manuals and programs', () => {
  const harmless = linesOf(`I forgot my PIN, how do I get a new one?
    My password is wrong.
    The wifi password is required.
    The password is SHA-512 hashed.
    The password must be 12 characters long.
    The password is stored in /etc/shadow.
    The password policy was written in 2019.
    The longest password is 1024 bytes.
    See passwd(5) and chpasswd(8).
    Password:\nroot@host1:~#
    Password:\nLast login: Monday
    passwd: files
    password: The password of the user.
    password: string;
    password: <your password>
    password = getpass()
    connect({ user: name, password: input })
    PasswordAuthentication no
    DB_PASSWORD=$PASSWORD
    API_KEY=your-api-key
    token = process.env.TOKEN2
    Authorization: Bearer YOUR_TOKEN
    Use bearer authentication.
    postgres://user:password@localhost/app
    http://user:password@proxy:3128
    derive('password', 'salt', { rounds: 524288 })
    Login: https://example.org/portal2
    Wifi: 2.4GHz / 5.0GHz
    Credentials: config/prod2/keys
    Password:\n- Hash: blake2b
    ## Passwords\n\n- Length: 12\n\nThey protect two hosts.\n\n- server01
    Pin-Priority: 1001
    Set the pin priority to 1001.
    It begins with -----BEGIN PRIVATE KEY----- and ends with -----END PRIVATE KEY-----.
    Print your recovery codes.\nThey were introduced on 2024-03-01.
    4111 1111 1111 1112
    0.4111111111111111
    Order 4111111111111111 has shipped.
    Anna's code word is bakodemi.
    Anna's raffle number is 482113.`);
  assert.deepEqual(harmless.filter(kindsIn), []);
});

test('scan only flags personal data', () => {
  const flagged = {
    'phone number': ['Ring +1 202 555 0142.', 'Ring (202) 555-0142.', 'Tel. 030 1234567'],
    'email address': ['Write to office@example.org.'],
    'street address': ['We are at 12 Old Mill Road.', 'Mühlenstraße 12', '12, rue du Moulin'],
    'door code': ['The alarm code is 4816.'],
  };
  for (const [what, texts] of Object.entries(flagged))
    for (const text of texts) assert.deepEqual([kindsIn(text), filtered(text)], [what, text]);
});

test('a credential goes with its sentence or cell, and nothing else does', () => {
  const cases = {
    'Grüß Gott. Dr. Roe says the password is a.b7!cd, e.g. for guests. Sit down.': 'Grüß Gott. Sit down.',
    'Come in. The PIN is 4821.\nSit down.': 'Come in.\nSit down.',
    '1. The PIN is 4821. Sit down.\n2. PIN: 4822\n3. Leave': '1. Sit down.\n3. Leave',
    'Come in. As all of our members know, the\npassword of the large printer is\notter77, and it is the same in all of\nour rooms. Sit down.':
      'Come in. Sit down.',
    'buy milk and eggs on the way to the workshop\npassword: otter77\nfeed the cat':
      'buy milk and eggs on the way to the workshop\nfeed the cat',
    '请进。密码是otter77。请坐。': '请进。请坐。',
    'Site: Bank; Password: sunflower; Note: Joint account': 'Site: Bank; Note: Joint account',
    'Site: Bank; Password: Blue Moon': 'Site: Bank',
    'Setting: Wifi password; Value: otter77': '',
    '| Site | Password | Note |\n|-|-|-|\n| Bank | sunflower | Joint |\n| Shop | none | Old |\nEnd':
      '| Site | Password | Note |\n|-|-|-|\n| Bank |  | Joint |\n| Shop | none | Old |\nEnd',
    '| Site | Password (2024) | API key |\n|-|-|-|\n| Bank | sunflower | otter77lamp |':
      '| Site | Password (2024) | API key |\n|-|-|-|\n| Bank |  |  |',
    '## Passwords\n\n- Router: otter77\n- Shop: none\n- Mail: owner / lamp77!\n\n## Hosts\n\n- server01':
      '## Passwords\n\n- Shop: none\n\n## Hosts\n\n- server01',
    'The password is:\n\n```text\notter77\n```\nserver01': 'The password is:\n\n```text\n```\nserver01',
    'Password\n--------\n> otter77\nEnd': 'Password\n--------\nEnd',
    '| API key | otter77lamp |': '|  |',
    '| Room | 12 |\n| Wifi password | otter77 |\n': '| Room | 12 |\n|  |\n',
    'Print your recovery codes.\nThe shop opens at nine.\n1a2b3-4c5d6\n22222-33333\nEnd':
      'Print your recovery codes.\nThe shop opens at nine.\nEnd',
  };
  assert.deepEqual(Object.keys(cases).map(filtered), Object.values(cases));
});

test('damaged bytes around a credential stay as they are', () => {
  const bytes = Buffer.from('Caf\xe9 \xff. The PIN is 4821. Ol\xe9.', 'latin1');
  assert.equal(without(bytes, scan(bytes)).toString('latin1'), 'Caf\xe9 \xff. Ol\xe9.');
});

test('repeated cues and signs never hang', () => {
  const repeated =
    'passwords\n|login: a/|<password>|password |password: \n|PIN 1234 |token=|a@|1111 |backup code\n|-----BEGIN PRIVATE KEY-----|a <!--|` |`|a %%\n\n|secret  | |.|a1-|eyJ|curl |xoxb-|password\t1\n';
  for (const each of repeated.split('|')) {
    const bytes = Buffer.from(`password token=${each.repeat(500_000 / each.length)}`);
    withoutHanging(() => without(bytes, [...scan(bytes), ...markupIn(bytes, true).hidden]));
  }
});
