// npm's clients at their default settings. Usage: client.js redis|ioredis PORT SECRET_FILE
/* eslint-env node */
'use strict';
const assert = require('assert');

async function main(name, port, file) {
  const Library = require(name);
  const password = require('fs').readFileSync(file, 'utf8').trim();
  const socket = {host: '127.0.0.1', port: Number(port)};
  const isIo = name === 'ioredis';
  const client = isIo ? new Library({...socket, password}) : Library.createClient({socket, password});
  client.on('error', fail);
  if (!isIo) await client.connect();

  assert.equal(await client.ping(), 'PONG');
  assert.match(await client.info(), /^loading:0/m);
  assert.equal(await client.set(name, '1'), 'OK');
  await client.append(name, '2');
  await client.multi().set(name, 'lost').exec().catch(error => console.log(error.message));
  assert.equal(await client.get(name), '12');
  const batch = (isIo ? client.pipeline() : client.multi()).set(name, '3').get(name);
  const replies = isIo ? (await batch.exec()).map(pair => pair[1]) : await batch.execAsPipeline();
  assert.deepEqual(replies, ['OK', '3']);
  await client.quit();
}

function fail(error) {
  console.error(error);
  process.exit(1);
}

main(...process.argv.slice(2)).catch(fail);
