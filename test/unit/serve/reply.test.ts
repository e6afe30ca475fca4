import { EventEmitter } from 'node:events';
import type { ServerResponse } from 'node:http';
import { expect, it, vi } from 'vitest';
import { MAX_HELD_BYTES } from '#serve/limits';
import { Reply } from '#serve/reply';
import { StatusError } from '#serve/status';

function startReply() {
  const response = Object.assign(new EventEmitter(), {
    headersSent: false,
    writeHead: vi.fn((): boolean => (response.headersSent = true)),
    write: vi.fn(() => true),
    end: vi.fn(),
    destroy: vi.fn(),
  });
  const late: string[] = [];
  const reply = new Reply(response as unknown as ServerResponse, (text) => late.push(text));
  return { response, reply, late };
}

it('holds a reply back up to its limit', async () => {
  const { reply, response } = startReply();
  await reply.write('x'.repeat(MAX_HELD_BYTES));
  expect(response.headersSent).toBe(false);
  await reply.write('x');
  expect(response.headersSent).toBe(true);
});

it('cuts off a reply that fails after it has begun, and says so once', async () => {
  const { reply, response, late } = startReply();
  await reply.flush();
  for (let n = 0; n < 2; n++) reply.fail(new StatusError(500, 'damaged'));
  expect(response.destroy).toHaveBeenCalled();
  expect(response.end).not.toHaveBeenCalled();
  expect(late).toEqual(['a reply was cut off: damaged']);
});

it('waits until a slow client has read', async () => {
  const { reply, response } = startReply();
  response.write.mockReturnValue(false);
  const onFlushed = vi.fn();
  const flushed = reply.flush().then(onFlushed);
  await new Promise(setImmediate);
  expect(onFlushed).not.toHaveBeenCalled();
  response.emit('drain');
  await flushed;
});
