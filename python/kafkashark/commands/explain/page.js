// Lights up a row of the page of `kafkashark explain` together with its bytes.
// SPDX-License-Identifier: GPL-2.0-or-later

'use strict';

let lit = [];

function rangeOf(row) {
  const start = Number(row.dataset.offset);
  return [start, start + Number(row.dataset.size)];
}

// Returns the innermost row that contains a byte.
function rowOf(cell) {
  const line = cell.parentElement;
  const offset = Number(line.dataset.offset) + [...line.querySelectorAll('i')].indexOf(cell);
  let best = null;
  for (const row of cell.closest('.panes').querySelectorAll('.row.own')) {
    const [start, end] = rangeOf(row);
    if (start <= offset && offset < end && (!best || end - start <= best.dataset.size)) best = row;
  }
  return best;
}

function cellsOf(row) {
  const [start, end] = rangeOf(row);
  const cells = [];
  for (const line of row.closest('.panes').querySelectorAll('.bytes [data-offset]')) {
    const offset = Number(line.dataset.offset);
    if (offset < end && offset + 16 > start) {
      cells.push(...[...line.querySelectorAll('i')].slice(Math.max(start - offset, 0), end - offset));
    }
  }
  return cells;
}

function reveal(cell) {
  const pane = cell.closest('.bytes');
  const top = cell.offsetTop - pane.scrollTop;
  if (top < cell.offsetHeight || top + cell.offsetHeight > pane.clientHeight) {
    pane.scrollTop = cell.offsetTop - pane.clientHeight / 3;
  }
}

function light(event) {
  const cell = event.target.closest('.bytes i');
  const row = cell ? rowOf(cell) : event.target.closest('.row[data-offset]');
  if (!row) return;
  for (const element of lit) element.classList.remove('lit');
  for (const caption of document.querySelectorAll('.caption:not(:empty)')) caption.textContent = '';
  lit = [row, ...cellsOf(row)];
  for (const element of lit) element.classList.add('lit');
  row.closest('.panes').querySelector('.caption').textContent = row.querySelector('.label').textContent;
  if (!cell && lit.length > 1) reveal(lit[1]);
  if (cell && event.type === 'click') row.scrollIntoView({block: 'nearest'});
}

document.addEventListener('mouseover', light);
document.addEventListener('click', light);
