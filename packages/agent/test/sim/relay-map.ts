import type { Link } from './relay-network.js';

/** The centre of each datacenter's box: roughly its place on a world map, with room for labels. */
const PLACES: Readonly<Record<string, readonly [number, number]>> = {
  toronto: [400, 70],
  montreal: [560, 70],
  dallas: [330, 190],
  washington: [530, 190],
  sao: [560, 270],
  london: [720, 110],
  frankfurt: [880, 150],
  madrid: [720, 270],
  mumbai: [880, 330],
  chennai: [880, 450],
  tokyo: [150, 190],
  osaka: [70, 310],
  sydney: [150, 490],
};

/** A route to highlight: the datacenters that a call passed, beginning with the caller's. */
export interface DrawnRoute {
  readonly caption: string;
  readonly colour: string;
  readonly datacenters: readonly string[];
}

/** Draws the links with their round trips, and the routes, as SVG. A cut link is dashed. */
export function drawMap(links: readonly Link[], routes: readonly DrawnRoute[]): string {
  const placeOf = (name: string): readonly [number, number] => PLACES[name] ?? [0, 0];
  const line = (names: readonly string[], style: string): string =>
    `<polyline points="${names.map(placeOf).join(' ')}" fill="none" ${style}/>`;
  const box = ([x, y]: readonly [number, number], text: string, style: string): string => {
    const width = 8 * text.length + 20;
    const frame = `<rect x="${x - width / 2}" y="${y - 12}" width="${width}" height="24" rx="6" ${style}/>`;
    return `${frame}<text x="${x}" y="${y + 5}" text-anchor="middle">${text}</text>`;
  };
  const roundTrip = ({ ends, latencyMs }: Link): string => {
    const [[x1, y1], [x2, y2]] = [placeOf(ends[0]), placeOf(ends[1])];
    return box([(x1 + x2) / 2, (y1 + y2) / 2], String(2 * latencyMs), 'fill="#fff"');
  };
  return [
    '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 20 960 590" font-family="sans-serif" font-size="14">',
    '<title>Thirteen datacenters, their links, and two routes from Frankfurt to Tokyo</title>',
    '<rect y="20" width="960" height="590" fill="#fff"/>',
    ...routes.map(({ datacenters, colour }) =>
      line(datacenters, `stroke="${colour}" stroke-width="9" opacity=".5"`),
    ),
    ...links.map(({ ends, cut }) =>
      line(ends, `stroke="#555"${cut === undefined ? '' : ' stroke-dasharray="6"'}`),
    ),
    ...links.map(roundTrip),
    ...Object.entries(PLACES).map(([name, place]) =>
      box(place, name, 'fill="#f3f4f6" stroke="#555"'),
    ),
    ...routes.map(
      ({ caption, colour, datacenters }, at) =>
        `<text x="30" y="${555 + 25 * at}" fill="${colour}">${caption}: ${datacenters.join(' → ')}</text>`,
    ),
    '</svg>\n',
  ].join('\n');
}
