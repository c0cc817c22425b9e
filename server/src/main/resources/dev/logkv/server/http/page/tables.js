// The tables of members, shards, and slow and unsupported commands.

import { byId, element, update } from './dom.js';
import * as format from './format.js';

/**
 * Creates a table. A column is its title, its class, and a function from a row to its content.
 * On a narrow screen a row becomes a block, whose cells show their titles.
 */
function table(columns, rows) {
  const cell = (row) => ([title, kind, content]) => {
    const node = element(`td.${kind}`, content(row));
    node.dataset.title = title;
    return node;
  };
  return element('table',
    element('thead', element('tr', ...columns.map(([title, kind]) => element(`th.${kind}`, title)))),
    element('tbody', ...rows.map((row) => element('tr', ...columns.map(cell(row))))));
}

const badge = (level, text) => element(`span.badge.${level}`, text);
const withRemark = (text, remark) => element('span', text, ' ', element('span.muted', remark));

export function showCluster(cluster) {
  byId('cluster').hidden = !cluster;
  if (cluster) {
    showMembers(cluster);
    showShards(cluster);
  }
}

function showMembers({ self, members, shards }) {
  const countShards = (condition) => format.count(shards.filter(condition).length);
  update(byId('members'), table([
    ['Node', 'key', (member) => withRemark(member.address, member.id === self ? 'this node' : '')],
    ['State', 'state', memberState],
    ['ID', 'code', (member) => member.id.slice(0, 8)],
    ...(members.some(({ zone }) => zone) ? [['Zone', 'address', ({ zone }) => zone || format.UNKNOWN]] : []),
    ['Leads', 'number', ({ id }) => countShards((shard) => shard.leader === id)],
    ['Replicas', 'number', ({ id }) => countShards((shard) => shard.replicas.some(({ member }) => member === id))],
    ['Disk headroom', 'number', (member) => format.bytes(member.headroom_bytes)],
    ['Fsync', 'number', ({ fsync_millis: millis }) => (millis == null ? format.UNKNOWN : `${format.count(millis)} ms`)],
  ], members));
}

function memberState(member) {
  if (!member.reachable) {
    return badge('unhealthy', 'Unreachable');
  }
  return member.leaving ? badge('degraded', 'Leaving') : badge('healthy', 'Up');
}

function showShards({ members, shards }) {
  const address = (id) => members.find((member) => member.id === id)?.address ?? id.slice(0, 8);
  const others = (shard) => shard.replicas.filter(({ member }) => member !== shard.leader).map((replica) =>
    element('li', address(replica.member), ' ', replicaState(replica)));
  const size = (shard) => shard.replicas.find(({ member }) => member === shard.leader)?.bytes;
  update(byId('shards'), table([
    ['Shard', 'key', (shard) => withRemark(`Shard ${shard.index}`, `slots ${shard.first_slot}\u2013${shard.last_slot}`)],
    ['State', 'state', (shard) => badge(...shardState(shard))],
    ['Leader', 'address', (shard) => (shard.leader ? address(shard.leader) : format.UNKNOWN)],
    ['Other replicas, and their lag in log entries', 'list', (shard) =>
      (others(shard).length > 0 ? element('ul', ...others(shard)) : 'None')],
    ['Term', 'number', (shard) => format.count(shard.term)],
    ['Size', 'number', (shard) => format.bytes(size(shard))],
  ], [...shards].sort((a, b) => urgency(b) - urgency(a))));
}

const urgency = (shard) => ['healthy', 'degraded', 'unhealthy'].indexOf(shardState(shard)[0]);

function shardState(shard) {
  if (!shard.leader) {
    return ['unhealthy', 'No leader'];
  }
  if (shard.replicas.some(({ role }) => role === 'down')) {
    return ['degraded', 'Replica down'];
  }
  if (shard.replicas.some(({ role, current }) => role === 'follower' && !current)) {
    return ['degraded', 'Replica behind'];
  }
  return shard.settled ? ['healthy', 'Settled'] : ['degraded', 'Moving'];
}

function replicaState({ role, current, lag, bytes, snapshot_bytes: snapshotBytes }) {
  const behind = `lag ${format.count(lag)}`;
  switch (role) {
    case 'down':
      return element('span.alert', lag == null ? 'down' : `down, ${behind}`);
    case 'copying':
      return element('span.muted', snapshotBytes > 0 ? `copying, ${format.percent(bytes / snapshotBytes)}` : 'starting');
    case 'learner':
      return element('span.muted', `learner, ${behind}`);
    default:
      return current ? element('span.muted', behind) : element('span.alert', `not caught up, ${behind}`);
  }
}

export function showUnsupportedCommands({ unsupported_commands: commands }) {
  const section = byId('unsupported');
  section.hidden = commands.length === 0;
  update(section.querySelector('.card'), table([
    ['Last sent', 'text', (entry) => format.dateAndTime(entry.millis)],
    ['Calls', 'number', (entry) => format.count(entry.calls)],
    ['Command', 'command', (entry) => element('code', entry.name)],
    ['Last client', 'address', (entry) => entry.address],
  ], commands));
}

export function showSlowCommands({ slow_commands: commands, slow_threshold_micros: threshold }) {
  update(byId('slow-note'), threshold < 0
    ? 'Off, because slowlog-log-slower-than is negative'
    : `The latest of ${threshold === 0 ? 'any duration' : `${format.seconds(threshold / 1e6)} or more`}, excluding the commit`);
  update(byId('slow'), commands.length === 0 ? element('p.empty', 'No slow commands') : table([
    ['Time', 'text', (entry) => format.dateAndTime(entry.millis)],
    ['Duration', 'number', (entry) => format.seconds(entry.micros / 1e6)],
    ['Command', 'command', (entry) => element('code', entry.command)],
    ['Client', 'address', (entry) => withRemark(entry.address, entry.client_name)],
  ], commands));
}
