// Polls status.json, and shows the verdict, the basic figures and how fresh they are.

import { showCharts } from './charts.js';
import { byId, element, update } from './dom.js';
import * as format from './format.js';
import { showCluster, showSlowCommands, showUnsupportedCommands } from './tables.js';

const POLL_MILLIS = 2000;
const TIMEOUT_MILLIS = 5000;

/** Older data is stale even if no request has failed, as after the computer has slept. */
const FRESH_MILLIS = POLL_MILLIS + TIMEOUT_MILLIS;

const buttons = [...byId('ranges').children];

let status = null;
let receivedMillis = 0;
let failure = null;
let latestRequest = 0;
let timer;

const selectedRange = () => (buttons.find(({ value }) => `#${value}` === location.hash) ?? buttons[0]).value;

async function poll() {
  clearTimeout(timer);
  buttons.forEach((button) => button.setAttribute('aria-pressed', button.value === selectedRange()));
  const request = ++latestRequest;
  const result = await load();
  if (request !== latestRequest) {
    return;
  }
  timer = setTimeout(poll, POLL_MILLIS);
  failure = result.failure;
  if (!failure) {
    status = result.status;
    receivedMillis = Date.now();
    showData();
  }
  showVerdict();
}

/** Returns either the status, or a title and a reason for its absence. */
async function load() {
  // The page's own address may contain a password, which fetch refuses.
  const url = new URL(`status.json?range=${selectedRange()}`, location.origin + location.pathname);
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MILLIS) });
    if (response.ok) {
      return { status: await response.json() };
    }
    const isText = response.headers.get('content-type')?.startsWith('text/plain');
    const detail = isText ? (await response.text()).trim().slice(0, 300) : response.statusText;
    return { failure: ['No current data', `the server answered ${response.status} ${detail}`] };
  } catch (error) {
    const reason = error.name === 'TimeoutError' ? 'the server does not answer' : 'the server cannot be reached';
    return { failure: ['Connection lost', `${reason}; retrying`] };
  }
}

function showVerdict() {
  if (!status && !failure) {
    return;
  }
  const ageMillis = Date.now() - receivedMillis;
  const isStale = Boolean(failure) || ageMillis > FRESH_MILLIS;
  const [title, ...reasons] = isStale ? staleVerdict() : currentVerdict();
  document.body.classList.toggle('stale', isStale);
  document.title = `${title} \u00b7 LogKV ${status?.server.address ?? ''}`;
  const verdict = byId('verdict');
  verdict.className = isStale ? 'unknown' : status.verdict;
  update(verdict.querySelector('h2'), title);
  update(verdict.querySelector('ul'), ...reasons.map((reason) => element('li', `${format.capitalize(reason)}.`)));
  const age = status ? `Stale for ${format.duration(ageMillis / 1000)}` : 'No data';
  update(byId('freshness'), isStale ? age : `Live, ${format.time(receivedMillis)}`);
}

function staleVerdict() {
  const verdict = failure ?? ['Stale data', 'waiting for the server'];
  return status ? [...verdict, `everything below is from ${format.dateAndTime(receivedMillis)}`] : verdict;
}

function currentVerdict() {
  const reasons = [...status.problems, ...status.warnings];
  const fine = status.cluster
    ? 'every node is reachable, and every shard has a leader'
    : 'commands are running, and the store accepts writes';
  return [format.capitalize(status.verdict), ...(reasons.length > 0 ? reasons : [fine])];
}

function showData() {
  const { server, cluster, history } = status;
  byId('data').hidden = false;
  update(byId('identity'), ...[
    cluster?.members.find(({ id }) => id === cluster.self)?.address ?? server.address,
    cluster ? 'Cluster node' : 'Standalone',
    `Up ${format.duration(server.uptime_seconds)}`,
    `Version ${server.version}`,
  ].map((text) => element('li', text)));
  update(byId('resolution'), `A point every ${format.duration(history.step_seconds)}`);
  showTiles(status);
  showBackup(status);
  showCompaction(status);
  showCluster(cluster);
  showCharts(status);
  showSlowCommands(status);
  showUnsupportedCommands(status);
}

function showTiles({ server, cluster, last_minute: minute }) {
  const headroom = server.headroom_bytes == null ? 'no known limit' : `${format.bytes(server.headroom_bytes)} headroom`;
  const compression = server.compression_ratio > 1 ? `, tables compressed ${server.compression_ratio.toFixed(1)}\u00d7` : '';
  update(byId('tiles'), ...[
    ['Commands/s', format.rate(minute.commands), 'last minute'],
    ['Latency, p99', format.seconds(minute.request_p99), 'last minute'],
    ['Keys', (server.keys < 1e9 ? format.count : format.compact)(server.keys), cluster ? 'on this node' : 'in all databases'],
    ['Clients', format.count(server.clients), `${format.count(server.blocked_clients)} blocked`],
    ['Heap', format.bytes(server.heap_bytes), `of ${format.bytes(server.heap_bytes_max)}`],
    ['Disk', format.bytes(server.disk_bytes), `${format.bytes(server.reclaimable_bytes)} reclaimable, ${headroom}${compression}`],
  ].map(([label, value, remark]) =>
    element('div', element('dt', label), element('dd.value', value), element('dd.muted', remark))));
}

function showBackup({ backup, cluster }) {
  const section = byId('backup');
  section.hidden = !backup;
  if (!backup) {
    return;
  }
  const lag = format.duration(backup.lag_seconds);
  update(section.querySelector('p'), backup.location);
  update(section.querySelector('ul'), ...[
    backup.stores > 0 && (backup.pending_stores > 0 ? `Not copied yet, after ${lag}` : `${lag} behind`),
    cluster && `Shards backed up by this node: ${backup.stores}`,
    `${format.bytes(backup.uploaded_bytes)} uploaded`,
    backup.failures > 0 && `Failed attempts: ${format.count(backup.failures)}`,
  ].filter(Boolean).map((text) => element('li', text)));
}

function showCompaction({ compaction, cluster }) {
  const section = byId('compaction');
  section.hidden = !compaction;
  if (!compaction) {
    return;
  }
  const { state, scope, error, done_bytes: done, total_bytes: total } = compaction;
  const progress = section.querySelector('progress');
  progress.hidden = state !== 'running' && state !== 'waiting';
  progress.value = total > 0 ? done / total : 0;
  update(section.querySelector('p'), scope === 'all' ? 'All data' : format.capitalize(scope));
  update(section.querySelector('ul'), ...[
    element('li', state === 'waiting' ? 'Waiting for a replica' : format.capitalize(state)),
    element('li', `${format.bytes(done)} of ${format.bytes(total)}`),
    cluster && element('li', `${compaction.stores_done} of ${compaction.stores_total} replicas`),
    element('li', format.duration(compaction.elapsed_millis / 1000)),
    error && element('li.alert', error),
  ].filter(Boolean));
}

buttons.forEach((button) => button.addEventListener('click', () => location.replace(`#${button.value}`)));
addEventListener('hashchange', poll);
document.addEventListener('visibilitychange', () => document.hidden || poll());
setInterval(showVerdict, 1000);
poll();
