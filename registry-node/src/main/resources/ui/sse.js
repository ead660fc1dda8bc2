// Parses server-sent events from a fetch response. EventSource is not used, because it hides the status and body of an error,
// and cannot fail over to another node.

/** Yields each event of the response as {name, data}. */
export async function* serverSentEvents(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const {done, value} = await reader.read();
    if (done) {
      return;
    }
    const blocks = (rest + value).split('\n\n');
    rest = blocks.pop();
    for (const block of blocks) {
      yield parse(block);
    }
  }
}

function parse(block) {
  const event = {name: 'message', data: ''};
  for (const line of block.split('\n')) {
    const colon = line.indexOf(': ');
    const field = line.slice(0, colon);
    if (field === 'event') {
      event.name = line.slice(colon + 2);
    } else if (field === 'data') {
      event.data += line.slice(colon + 2);
    }
  }
  return event;
}
