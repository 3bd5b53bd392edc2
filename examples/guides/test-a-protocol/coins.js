/** Ann pays Bob five coins, one at a time, and resends a coin that he has not confirmed within 50 ms. */
export function pay(world) {
  const taken = [];
  world.addNode('bob', (node) => {
    const send = node.openDatagrams(7000, (from, [coin]) => {
      taken.push(coin);
      send(from, Uint8Array.of(coin));
    });
  });
  world.addNode('ann', ({ clock, openDatagrams }) => {
    let coin = 1;
    const send = openDatagrams(7000, (_from, [confirmed]) => {
      if (confirmed === coin) coin += 1;
    });
    const next = () => {
      if (coin > 5) return;
      send({ host: world.addressOf('bob'), port: 7000 }, Uint8Array.of(coin));
      clock.schedule(clock.nowMs() + 50, next);
    };
    next();
  });
  return taken;
}
