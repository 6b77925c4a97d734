export const pause = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));

// Waits for a promise, but no longer than this. Leaves no timer behind.
export async function within(promise, milliseconds) {
  let timer;
  const late = new Promise((resolve) => (timer = setTimeout(resolve, milliseconds)));
  await Promise.race([promise, late]).finally(() => clearTimeout(timer));
}
