/** Limits the number of concurrent calls for cards, so that a gallery does not overload the machine. */
const MAX_CONCURRENT = 2;

let running = 0;
const waiting: (() => void)[] = [];

export async function enqueue<T>(work: () => Promise<T>): Promise<T> {
  if (running < MAX_CONCURRENT) running += 1;
  else await new Promise<void>((resolve) => waiting.push(resolve));
  try {
    return await work();
  } finally {
    const next = waiting.shift();
    if (next) next();
    else running -= 1;
  }
}
