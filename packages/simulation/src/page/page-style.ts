import { DARK, LIGHT, type Theme } from '../report/theme.js';

function variables({ back, ink, dim, grid, series }: Theme, bad: string, warning: string): string {
  // Orange comes last, since it resembles the colours of faults.
  const lanes = [0, 5, 2, 3, 4, 1].map((index, lane) => `--c${lane}:${series[index]}`).join(';');
  const tones = `--bad:${bad};--warning:${warning};--good:${series[2]}`;
  return `:root{--back:${back};--ink:${ink};--dim:${dim};--grid:${grid};${tones};${lanes}}`;
}

const tint = (colour: string, percent: number): string =>
  `color-mix(in srgb,var(--${colour}) ${percent}%,var(--back))`;

export const PAGE_STYLE: string = `
${variables(LIGHT, '#c62828', '#b45309')}
@media(prefers-color-scheme:dark){${variables(DARK, '#ff7b72', '#f5b453')}}
${[0, 1, 2, 3, 4, 5].map((lane) => `.c${lane}{--lane:var(--c${lane})}`).join('')}
:root{color-scheme:light dark;--mono:12.5px ui-monospace,Menlo,Consolas,"DejaVu Sans Mono",monospace}
*{box-sizing:border-box;margin:0}
body{height:100vh;display:flex;flex-direction:column;background:var(--back);color:var(--ink);
  font:13px Inter,system-ui,sans-serif}
header{padding:16px 20px 0}
#title{display:flex;flex-wrap:wrap;align-items:center;gap:8px}
h1{font-size:18px;font-weight:650}
h1 small{margin-left:10px;font-size:13px;font-weight:400;color:var(--dim)}
h2{margin-bottom:4px;font-size:12px;font-weight:600;color:var(--dim)}
#cards{display:flex;flex-wrap:wrap;gap:12px;margin-top:10px}
section{flex:1 1 300px;min-width:0;padding:9px 12px;border-radius:8px;background:${tint('ink', 5)}}
#failure{flex-grow:2;background:${tint('bad', 9)}}
#failure h2{color:var(--bad)}
pre,#detail{max-height:18vh;overflow:auto;font:var(--mono);line-height:1.45;white-space:pre-wrap;overflow-wrap:anywhere}
.notice{margin-top:8px;color:var(--warning)}
#filters{display:flex;flex-wrap:wrap;align-items:center;gap:6px 20px;padding:12px 20px}
#nodes,#kinds{display:flex;flex-wrap:wrap;align-items:center;gap:4px 10px;max-height:76px;overflow:auto}
label{display:flex;align-items:center;gap:4px;cursor:pointer;white-space:nowrap}
input{accent-color:var(--lane,var(--dim))}
button,#search{padding:3px 9px;border:1px solid var(--grid);border-radius:6px;background:none;color:inherit;font:inherit}
button{cursor:pointer}button:disabled{cursor:default;opacity:.4}
#search{width:170px}
#calls{flex-grow:2}
#calls button{padding:0;border:0;text-align:left;text-decoration:underline}
#count{margin:0 8px 0 auto;color:var(--dim)}
#events{flex:1;min-height:120px;overflow:auto;overflow-anchor:none;border-top:1px solid var(--grid)}
#heads{position:sticky;top:0;z-index:1;background:var(--back);border-bottom:1px solid var(--grid)}
#ongoing p{position:absolute;right:0;bottom:7px;padding:0 12px;color:var(--warning);overflow:hidden;
  text-overflow:ellipsis;white-space:nowrap}
#names div{display:flex;align-items:end;padding:7px 0}
#heads b{flex:none;display:flex;justify-content:center;color:var(--lane);white-space:nowrap}
.narrow span{writing-mode:vertical-rl;rotate:180deg;max-height:120px;overflow:hidden}
time{flex:none;display:block;width:104px;padding-right:10px;text-align:right;color:var(--dim);
  font-size:12px;font-variant-numeric:tabular-nums}
#rows{position:relative;overflow:clip}
#view,.row{position:absolute;left:0;right:0}
svg{position:absolute;pointer-events:none}
.row{height:24px;line-height:24px}
.row:hover{background:${tint('ink', 6)}}
.row p{position:absolute;top:0;right:0;padding:0 12px;overflow:hidden;text-overflow:ellipsis;white-space:pre}
.row b{display:inline-block;min-width:var(--name);margin-right:10px;color:var(--lane);font:600 13px Inter,system-ui,sans-serif}
.row i{color:var(--dim);font-style:normal}
.output p,.file p,.note p{font:var(--mono);line-height:24px}
.fault p,.end p,.bad p{font-weight:600}
.quiet p{color:var(--dim)}.good p{color:var(--good)}.warning p{color:var(--warning)}.bad p{color:var(--bad)}
.row.focus{background:${tint('ink', 8)}}
.row.bad{background:${tint('bad', 12)}}
.lane{stroke:var(--grid);stroke-width:2}
.mark{fill:var(--lane)}.mark.good{fill:var(--good)}.mark.warning{fill:var(--warning)}.mark.bad{fill:var(--bad)}
svg text{font-size:11px;text-anchor:middle;fill:var(--lane)}
.band{--lane:var(--warning);pointer-events:auto}
.band.down{--lane:var(--dim)}.band.pause{--lane:var(--c0)}.band.disk{--lane:var(--c3)}.band.clock{--lane:var(--c1)}
.band rect{fill:var(--lane);fill-opacity:.16}
.band.finished{--lane:var(--dim)}.band.finished rect{fill:var(--back);fill-opacity:.7}
.band text{text-anchor:start}
.band.link rect{fill-opacity:.12}.band.network rect{fill-opacity:.09}
.arrow text{paint-order:stroke;stroke:var(--back);stroke-width:3;stroke-linejoin:round}
.course,.cross{fill:none;stroke:var(--lane);stroke-width:1.4}
.cross{stroke-width:2.2}.tip{fill:var(--lane)}
.arrow.lost{--lane:var(--bad)}.arrow.pending{--lane:var(--dim)}
.lost .course,.pending .course{stroke-dasharray:4 3}
#detail{flex:none;padding:8px 20px;border-top:1px solid var(--grid)}
#text{max-height:60vh;padding:0 20px}
#detail:empty{display:none}
`;
