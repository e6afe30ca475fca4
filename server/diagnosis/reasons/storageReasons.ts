/** etcd, kine and the objects that they store. */
import {
  CONNECTION_DETAILS,
  ENCRYPTION_DETAILS,
  ETCD_CONNECTION_MEANINGS,
  ETCD_TIMEOUT_DETAILS,
  RAFT_DETAILS,
} from './details';
import type { Reason } from './model';

export const STORAGE_REASONS: readonly Reason[] = [
  {
    id: 'etcd-full',
    fault: 'etcd',
    isSudden: true,
    message: /database space exceeded/,
    // etcd logs the request that disarms an alarm too.
    line: /etcdserver: no space(?! left)|exceeded backend quota|"alarm raised".{0,9}"alarm":\s?"NOSPACE"|alarm NOSPACE raised|ALARM NOSPACE|(?<!DEACTIVATE\s{1,2})memberID:\d+\s{1,2}alarm:NOSPACE/,
    minCount: 1,
    quote:
      /database space exceeded|mvcc: database space|^\W*nospace\W*$|(?:etcd|alarm):? ?nospace|nospace alarm/i,
    title: () => 'etcd is full',
    meaning:
      'Its database has reached the quota, so etcd refuses writes until the alarm is disarmed.',
    advice:
      'Run "etcd-list usage" to see what fills it, and how to free space and disarm the alarm.',
  },
  {
    id: 'etcd-corrupt',
    fault: 'etcd',
    isSudden: true,
    message: /etcdserver: corrupt cluster/,
    line: /"msg":\s?"(?:found hash mismatch",\s?"revision-1"|Detected compaction hash mismatch)|"alarm raised".{0,9}"alarm":\s?"CORRUPT"|alarm CORRUPT raised|(?:ALARM|alarm activated:) CORRUPT|(?<!DEACTIVATE\s{1,2})memberID:\d+\s{1,2}alarm:CORRUPT/,
    minCount: 1,
    title: () => 'etcd has raised its corruption alarm',
    meaning:
      "The data of its members differs, so etcd refuses writes. Reads still work but may be wrong, and the API server's /readyz says ok. The alarm may not name the damaged member.",
    advice:
      'Back up every member, then find the one that differs with "etcdctl endpoint hashkv --cluster".',
  },
  {
    id: 'etcd-damaged-file',
    fault: 'etcd',
    line: /(?:panic: )?(?:freepages: failed to get all reachable pages|(?:assertion failed: )?Page expected to be: \d+, but self identifies as \d|assertion failed: page \d+: has unexpected type\/flags)/,
    minCount: 1,
    title: () => "etcd's database file is damaged",
    meaning:
      'Its storage library, bbolt, found a broken page and stopped the program. A power loss, a failing disk or a copy of a running member can cause this. Other programs that use bbolt fail with the same words.',
    advice:
      'Keep a copy of the data directory. If most members are healthy, replace this one; otherwise restore a snapshot, which loses later writes. With neither, read what is left with "etcd-list serve --snapshot COPY --skip-unreadable".',
    nextStep:
      'Keep a copy of the data directory. Recover from healthy members, or else from a snapshot.',
  },
  {
    id: 'etcd-no-leader',
    fault: 'etcd',
    message: /etcdserver: (?:no leader|leader changed)/,
    // Other databases use etcd's Raft library, so its lines need a sign of etcd.
    line: /(?:"logger":\s?"raft"|\betcd|\braft\d{4}\/|\| raft:).{0,300}?(?:raft\.node: \w+ lost leader | no leader at term \d+; dropping |stepped down to follower since quorum is not active)|serving \/health false; no leader|RAFT NO LEADER/,
    quote: /\betcd:? (?:has )?(?:no leader|leader change[sd])/i,
    title: () => 'etcd has no stable leader',
    meaning: 'Without a leader, etcd answers no write and no consistent read.',
    advice:
      'etcd needs a quorum: check that most members run and reach each other, and check their disks.',
  },
  {
    id: 'etcd-unreachable',
    fault: 'etcd',
    message: /while dialing:? dial (?:tcp \S+:2379|unix \S*kine\.sock): (?:connect|i\/o timeout)/,
    // Any gRPC client logs such lines, so they need etcd's name or port. A healthy server logs canceled connections.
    line: /(?:\[core\].{0,200}?Addr"?: ?"[^"]{0,260}?(?:\betcd|:2379")|"logger":"etcd-client").{0,600}?(?:while dialing:? dial tcp(?: \S{1,260}: (?:connect|i\/o timeout)|: lookup .{1,300}?no such host)|handshake failed: (?:tls|x509): )|retrying of unary invoker failed.{0,600}?code = DeadlineExceeded desc = latest balancer error: /,
    details: CONNECTION_DETAILS,
    meanings: ETCD_CONNECTION_MEANINGS,
    title: () => 'connections to etcd fail',
    meaning:
      'Unless another member of etcd answers, an API server that uses it fails every write and most reads.',
    advice:
      'Check that etcd runs, and the addresses and certificates of its client, such as --etcd-servers. With the same ones, "etcd-list doctor" shows which step of connecting fails.',
    nextStep:
      "Check that etcd runs, and its client's addresses and certificates, such as --etcd-servers.",
  },
  {
    id: 'etcd-check-fails',
    fault: 'etcd',
    check: /^etcd/,
    title: () => 'the API server gets no answer from etcd',
    meaning:
      'etcd is down, frozen, cut off or without a leader, so every write and most reads fail.',
    advice: 'Check the members of etcd with "etcdctl endpoint status", and read their logs.',
  },
  {
    id: 'etcd-timeout',
    fault: 'etcd',
    mayBeLoad: true,
    message:
      /etcdserver: request timed out|^rpc error: code = Unavailable desc = keepalive ping failed/,
    line: /(?:"logger":"etcd-client".{0,600}?|Error from server: rpc error: .{0,30})keepalive ping failed|"logger":"etcd-client".{0,600}?code = DeadlineExceeded|timed out waiting for read index response/,
    details: ETCD_TIMEOUT_DETAILS,
    quote: /\betcd(?:server)?:? request timed out/i,
    title: () => 'requests to etcd time out',
    meaning:
      'etcd did not commit, read or answer a ping in time. If the only error is "DeadlineExceeded", the timeout that the caller set might be too short.',
    advice: 'If it repeats, look at the disk, the CPU and the network of the members of etcd.',
  },
  {
    id: 'etcd-overloaded',
    fault: 'etcd',
    mayBeLoad: true,
    message: /etcdserver: too many requests/,
    title: () => 'etcd cannot keep up with its writes',
    meaning: 'It has committed 5,000 more changes than it has applied, so it refuses new ones.',
    advice: 'Find who writes most, and look at the disk and the CPU of the members of etcd.',
  },
  {
    id: 'etcd-write-errors',
    fault: 'etcd',
    // An object that is too large fails in etcd too, but only for its own resource.
    counters: [
      {
        role: 'requestErrors',
        where: ({ operation, status }) =>
          /^(?:create|update)$/.test(operation) && !/Conflict|Canceled/.test(status),
        minResources: 2,
        codes: [500],
        kinds: ['write'],
      },
    ],
    title: () => 'writes to etcd fail',
    meaning:
      'The counter does not say why. If reads work and the writes fail at once, etcd is probably full.',
    advice:
      'Check the members and the alarms of etcd with "etcdctl endpoint status", and its size with "etcd-list usage".',
    nextStep: 'Check the members and the alarms of etcd with "etcdctl endpoint status".',
  },
  {
    id: 'etcd-slow-disk',
    fault: 'etcd',
    line: /"msg":\s?"slow fdatasync"|sync duration of [^\s,]+, expected less than/,
    minCount: 2,
    quote: /slow fdatasync/i,
    title: () => "etcd's disk is slow",
    meaning: 'Saving its log took more than 1 s, and every write waits for that.',
    advice: 'Give etcd a faster disk, or one that nothing else uses.',
  },
  {
    id: 'etcd-slow-read',
    fault: 'etcd',
    mayBeLoad: true,
    // One key of less than 10 kB, in 500 ms or more. etcd 3.4 logs the time last.
    // protobuf-go separates fields with one space or two, depending on the build.
    line: /(?:"took":\s?"|^(?=.*took too long \())(?=(?:.*took too long \()?(?:[5-9]\d\d(?:\.\d+)?ms|(?:\d+m)?[\d.]+s)[")]).{0,300}?"key:"[^"]+"(?: {1,2}limit:1)? {0,2}"(?:,\s?"response":\s?| with result )"range_response_count:[01] size:\d{1,4}"/,
    title: () => 'etcd is slow even for one small key',
    meaning: 'Such a read takes a few milliseconds, so this request is a victim and not the cause.',
    advice: "Check etcd's disk, CPU and network, and its log for large reads at that time.",
  },
  {
    id: 'etcd-slow-request',
    fault: 'unknown',
    // A whole line has a time and a size, which say more.
    quote: /apply request took too long/i,
    title: () => 'etcd was slow to apply a request',
    meaning:
      'The request read or wrote much, or it waited for the disk, the CPU or another request. A few such lines are usual.',
    advice: 'Give the whole line to "etcd-list explain", or the log to "etcd-list audit".',
  },
  {
    id: 'etcd-slow-raft',
    fault: 'etcd',
    mayBeLoad: true,
    line: /failed to send out heartbeat on time|waiting for ReadIndex response took too long|dropped internal Raft message (?:to \w+ )?since/,
    details: RAFT_DETAILS,
    title: () => "etcd's consensus is slow",
    meaning:
      'Its disk, its CPU or the network between its members is slow. Writes and consistent reads wait, and etcd may lose its leader.',
    advice: "Check the members' fsync times first, then their CPU, their network and large reads.",
  },
  {
    id: 'kine-compaction',
    fault: 'etcd',
    line: /Compact failed: failed to (?:begin transaction|(?:get|record) \w+ revision|compact to revision)/,
    minCount: 2,
    title: () => 'kine cannot compact',
    meaning: 'Old revisions pile up in its database, so every query gets slower.',
    advice: "Fix the database error that kine's log gives for the compaction.",
  },
  {
    id: 'kine-slow-sql',
    fault: 'etcd',
    mayBeLoad: true,
    line: /Slow SQL(?: \(started: |: .{0,1000}?\bkine\b)/,
    title: () => "kine's SQL queries are slow",
    meaning: 'Every request that needs the database waits for them.',
    advice: 'Check the disk and the size of the database, and that compaction works.',
  },
  {
    id: 'encryption',
    fault: 'etcd',
    // A list names the key. A get has only the cipher's error, which other programs print too.
    message:
      /unable to transform key "|storage is not transformable|to read encrypted data|: failed to (?:de|en)crypt DEK, error|DEKSource with keyID|no matching key was found for the provided|error occurred: \[?(?:no matching prefix|invalid (?:padding|PKCS7)|cipher: message|output array|got unexpected nil tr)/,
    line: /transformer\.go:\d+.{0,40}?"failed to (?:de|en)crypt data"(?!.*(?:context canceled|code = Canceled))|previous objects: \[?(?:no matching prefix|invalid (?:padding|PKCS7)|cipher: message|output array|got unexpected nil tr)/,
    check: /^kms-provider/,
    minCount: 2,
    details: ENCRYPTION_DETAILS,
    storedKey: /unable to transform key "(\/[\w.:@/-]{1,600})"/,
    title: () => 'the API server cannot decrypt or encrypt stored objects',
    meaning:
      'A key in its encryption configuration is missing or wrong, or the KMS plugin fails. The objects are probably intact, but one that is unreadable fails every list that includes it.',
    advice:
      'Check the KMS plugin, and that every API server has all keys that were ever used. Delete nothing.',
  },
  {
    id: 'undecodable-object',
    fault: 'etcd',
    message: /StorageError: corrupt object/,
    line: /failed to prepare current and previous objects: |saw a DELETED event, but object data is corrupt|Error from server: (?:illegal base64|proto: )|unexpected ListAndWatch error: .{0,200}?: (?:illegal base64|proto: |couldn't get version\/kind|no kind "|invalid character)/,
    minCount: 2,
    counters: [{ role: 'decodeErrors', isByResource: true, codes: [500] }],
    title: () => 'the API server cannot decode a stored object',
    meaning:
      'The object is damaged, was written by a newer version, or was decrypted with a wrong key. It fails every list that includes it, and keeps the watch cache from starting.',
    advice:
      'Rule out a wrong encryption key and a downgrade. Then find the object with "etcd-list get --skip-unreadable" against etcd, and take a snapshot before you repair it.',
    nextStep:
      'Rule out a wrong key and a downgrade, then find it with "etcd-list get --skip-unreadable".',
  },
];
