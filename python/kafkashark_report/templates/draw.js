// SPDX-License-Identifier: GPL-2.0-or-later
function draw(chart) {
  if (chart.data || chart.closest('details:not([open])')) return;  // a hidden chart has no width yet
  const {data, layout} = JSON.parse(chart.dataset.figure);
  const modeBarButtons = [['zoom2d', 'pan2d', 'resetScale2d', 'toImage']];
  Plotly.newPlot(chart, data, layout, {responsive: true, displaylogo: false, modeBarButtons});
}
document.querySelectorAll('.chart').forEach(draw);
document.addEventListener('toggle', event => event.target.querySelectorAll('.chart').forEach(draw), true);
