// SPDX-License-Identifier: GPL-2.0-or-later
for (const chart of document.querySelectorAll('.chart')) {
  const {data, layout} = JSON.parse(chart.dataset.figure);
  const modeBarButtons = [['zoom2d', 'pan2d', 'resetScale2d', 'toImage']];
  Plotly.newPlot(chart, data, layout, {responsive: true, displaylogo: false, modeBarButtons});
}
