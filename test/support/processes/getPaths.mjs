// A client for `serve`: gets each path with the kubeconfig of KUBECONFIG, and prints each status.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';

const { clusters, users } = JSON.parse(readFileSync(process.env.KUBECONFIG, 'utf8'));
const [{ cluster }] = clusters;
const options = {
  ca: Buffer.from(cluster['certificate-authority-data'], 'base64'),
  headers: { authorization: `Bearer ${users[0].user.token}` },
};
for (const path of process.argv.slice(2)) {
  const [reply] = await once(get(cluster.server + path, options), 'response');
  await text(reply);
  console.log(reply.statusCode);
}
