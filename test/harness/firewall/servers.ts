/** Configuration and command line of each proxy. All of them stay in the foreground, as one process. */
import { chmodSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Issued } from '../../../packages/network/test/certificates.ts';
import { rootOf } from './programs.ts';

export const proxyPort = 3128;
export const proxyUser = 'hospital';
export const proxyPassword = 'Pr0xySecret4711';
/** Where the peer behind nginx listens. */
export const upstreamPort = 4151;

function written(folder: string, name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** Requires a password, and tunnels to port 443 only. */
export function tinyproxy(folder: string): string[] {
  const config = `Port ${proxyPort}
Timeout 60
MaxClients 100
ConnectPort 443
BasicAuth ${proxyUser} ${proxyPassword}
LogLevel Connect
`;
  return [
    join(rootOf('tinyproxy'), 'usr/bin/tinyproxy'),
    '-d',
    '-c',
    written(folder, 'tinyproxy.conf', config),
  ];
}

/** Decrypts TLS: clients get the certificate `forged`, and the hub's is checked against `authority`. */
export function squid(folder: string, forged: Issued, authority: Issued): string[] {
  const root = rootOf('squid');
  // Squid drops its privileges, and may not be able to read the cache then.
  const share = join(folder, 'squid');
  cpSync(join(root, 'usr/share/squid'), share, { recursive: true });
  chmodSync(folder, 0o755);
  const pem = written(
    folder,
    'squid.pem',
    [forged.cert, forged.key].map((file) => readFileSync(file)).join(''),
  );
  const config = `http_port ${proxyPort} ssl-bump tls-cert=${pem} generate-host-certificates=off
ssl_bump bump all
tls_outgoing_options cafile=${authority.cert}
http_upgrade_request_protocols websocket allow all
acl https port 443
http_access allow https
http_access deny all
cache deny all
cache_mem 0
cache_effective_user nobody
visible_hostname proxy
dns_nameservers 127.0.0.1
pid_filename none
access_log none
cache_log /dev/null
netdb_filename none
pinger_enable off
unlinkd_program /bin/true
logfile_daemon /bin/true
sslcrtd_program /bin/true
mime_table /dev/null
icon_directory ${share}/icons
error_directory ${share}
`;
  const libraries = `LD_LIBRARY_PATH=${join(root, 'usr/lib/x86_64-linux-gnu')}`;
  const options = [
    '-N',
    '-d',
    '1',
    '-n',
    `murmur${process.pid}`,
    '-f',
    written(folder, 'squid.conf', config),
  ];
  return ['env', libraries, join(root, 'usr/sbin/squid'), ...options];
}

/** The `location` is the one in docs/guides/firewalls-and-proxies.md. */
export function nginx(folder: string, { cert, key }: Issued): string[] {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (kind) => `${kind}_temp_path ${folder}/nginx-${kind};`,
  );
  const config = `daemon off;
master_process off;
pid ${folder}/nginx.pid;
events {}
http {
  access_log off;
  ${temporary.join('\n  ')}
  server {
    listen 443 ssl;
    ssl_certificate ${cert};
    ssl_certificate_key ${key};
    location /murmur {
      proxy_pass http://127.0.0.1:${upstreamPort};
      proxy_http_version 1.1;
      proxy_set_header Upgrade $http_upgrade;
      proxy_set_header Connection upgrade;
    }
  }
}
`;
  return [
    join(rootOf('nginx'), 'usr/sbin/nginx'),
    '-e',
    'stderr',
    '-c',
    written(folder, 'nginx.conf', config),
  ];
}
