/** A person with a user folder, the installed package and a browser, in a network namespace. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { stopPeer } from '@murmuration/run';
import { chromium } from 'playwright-core';
import { violationsOf } from '../harness/accessibility.ts';
import { findBrowser } from '../harness/find-browser.ts';
import type { Namespace } from '../harness/namespaces.ts';
import { seed } from '../seed.ts';

/** Stands in for systemd, which containers lack: it runs the unit's command, and ends it. */
const systemctl = `#!/bin/bash
case $2 in
  enable) eval "exec $(sed -n 's/^ExecStart=//p' ~/.config/systemd/user/$4)" > /dev/null 2>&1 & echo $! > ~/.pid ;;
  stop) kill $(cat ~/.pid); rm ~/.pid ;;
esac`;

/** The form has no seed. This preload adds settings to it when the peer of a new run receives it. */
const withSettings = (settings: object) =>
  `--import=data:text/javascript,${encodeURIComponent(`
    const { emit } = process;
    process.emit = function (name, ...values) {
      const { kind, form } = (name === 'message' && values[0]) || {};
      if (kind === 'peer' && form?.model) form.reading = { ...form.reading, ...${JSON.stringify(settings)} };
      return emit.call(this, name, ...values);
    };`)}`;

export async function openDesktop(
  home: string,
  outside: NodeJS.ProcessEnv,
  { prefix }: Namespace,
  settings: object = { seed },
) {
  const state = join(home, '.local/state');
  const env = {
    ...outside,
    HOME: home,
    XDG_STATE_HOME: state,
    PATH: `${home}/.bin:${outside.PATH}`,
    NODE_OPTIONS: `${outside.NODE_OPTIONS ?? ''} ${withSettings(settings)}`,
  };
  function write(files: Record<string, string>, mode = 0o644) {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(home, name)), { recursive: true });
      writeFileSync(join(home, name), text, { mode });
    }
  }
  write(
    {
      '.bin/systemctl': systemctl,
      '.bin/browser': `#!/bin/sh\nexec ${prefix.join(' ')} ${findBrowser()} "$@"`,
    },
    0o755,
  );
  const murmur = async (...words: string[]) =>
    (
      await promisify(execFile)(prefix[0], [...prefix.slice(1), 'murmur', ...words], {
        cwd: home,
        env,
        maxBuffer: 2 ** 28,
      })
    ).stdout.trim();
  const browser = await chromium.launch({ executablePath: join(home, '.bin/browser') });
  const page = await browser.newPage({ locale: 'en' });
  page.setDefaultTimeout(120_000);
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const [runs, lock] = [join(state, 'murmuration/runs'), join(state, 'murmuration/home')];
  return {
    page,
    button,
    murmur,
    write,
    runs,
    lock,
    stores: () =>
      readdirSync(runs)
        .filter((name) => !name.includes('.'))
        .map((name) => join(runs, name)),
    async launch(...link: string[]) {
      const address = await murmur('page', '--home', '--detach', '--no-open', ...link);
      await page.goto('about:blank');
      await page.goto(address);
      return address;
    },
    state: (name: string | RegExp) => page.locator('.run .badge').getByText(name).waitFor(),
    reviewed: () => page.locator('.steps .primary[aria-disabled=false]').waitFor(),
    /** In a new chat, so that no earlier answer counts. */
    async ask(question: string) {
      const answered = page.getByText(/^Shared model, round/);
      if (await answered.isVisible()) await button('New chat').click();
      await answered.waitFor({ state: 'hidden' });
      await page.getByLabel('Message').fill(question);
      await button('Send').click();
      await answered.waitFor();
      await button('Send').waitFor();
      return page.locator('main').textContent();
    },
    /** The screen is accessible, fits, names no flag and has no markup of users, in each language. */
    async checkScreen() {
      for (const [language, colorScheme, width] of [
        ['fr', 'dark', 320],
        ['hi', 'dark', 1280],
        ['ar', 'light', 320],
        ['en', 'light', 1280],
      ] as const) {
        await page.getByLabel('Language', { exact: false }).first().selectOption(language);
        await page.locator(`html[lang=${language}]`).waitFor();
        await page.emulateMedia({ colorScheme });
        await page.setViewportSize({ width, height: 900 });
        assert.deepEqual(await violationsOf(page), []);
        assert.equal(
          await page.evaluate('document.documentElement.scrollWidth'),
          width,
          `${language} ${page.url()}`,
        );
        assert.doesNotMatch(await page.evaluate('document.body.innerText'), /(^|\W)--[a-z]|murmur [a-z]/);
      }
      assert.equal(await page.locator('img[src=x]').count(), 0);
      assert.deepEqual(errors, []);
    },
    async close() {
      await browser.close();
      await stopPeer(lock);
      await Promise.all(this.stores().map((store) => stopPeer(store)));
    },
  };
}
