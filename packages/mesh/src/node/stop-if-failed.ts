/**
 * Waits for a component to start. If the start fails, stops the component: its pending requests
 * would keep the process running.
 */
export async function stopIfFailed<T>(
  part: { readonly stop: () => void },
  start: () => Promise<T>,
): Promise<T> {
  try {
    return await start();
  } catch (error) {
    part.stop();
    throw error;
  }
}
