/**
 * etcd's keys and their revisions, including puts, deletes, ranges, transactions, the history and its hash. Start with
 * {@code Put} for writes and {@code Query} for reads. {@code KeyRows} reads the stored keys, {@code KeyOverlay} holds
 * the changes of one entry, and {@code KeyWrites} turns them into rows.
 *
 * <h2>A value is stored once</h2>
 *
 * <p>A value of more than 64 bytes is stored only in the history. The key's latest row contains its revisions, version
 * and lease, and refers to the history ({@code LatestRow}). Puts, deletes, comparisons of metadata, and reads of keys
 * or counts never load the value. The keys of the history ascend, so its tables move to RocksDB's last level without
 * being rewritten.
 *
 * <p>A million keys with values of 256 B take 317 MB instead of 623 MB. As in etcd, the cost is a second lookup for
 * each value that is read. The table shows the store's own cost when the keys were written in random order.
 *
 * <table>
 *   <caption>CPU time per key, in microseconds</caption>
 *   <tr><th>Read</th><th>Two copies</th><th>One copy</th></tr>
 *   <tr><td>get among 10,000 keys</td><td>2.4</td><td>4.6</td></tr>
 *   <tr><td>get among a million keys</td><td>9</td><td>19</td></tr>
 *   <tr><td>list of more keys than the cache holds</td><td>1.0</td><td>8.0</td></tr>
 *   <tr><td>the same list, keys only</td><td>1.0</td><td>0.4</td></tr>
 * </table>
 *
 * <p>RocksDB's blob files would have kept both copies. Moving a value into the history only when it is superseded would
 * have added the lookups to watches, hashes and exports, and would still write each overwritten value twice.
 *
 * <p>Rows from older versions, and rows imported from etcd's format, keep a second copy until their key is next
 * written. Peers hash these rows, so no peer may convert them on its own. The quota and {@code dbSize} exclude the
 * latest rows, so a given quota holds as much data as in etcd. With such second copies, the files can be twice as large
 * as the quota.
 *
 * <h2>Key counts are cached</h2>
 *
 * <p>Each range reports its number of keys, and each page of a list reports how many keys are left. etcd counts them in
 * an in-memory index. Counting on disk would make a paginated list take quadratic time. After startup,
 * {@code KeyPrecounter} therefore divides the keys into spans of 256 in the background, and spans are merged when there
 * are too many. A read that arrives before this has finished divides its own range into spans. The apply thread keeps
 * the counts current, and {@code RangeCounter} scans only the spans at the ends of a range.
 *
 * <p>The later pages of a list read at the revision of its first page. Their counts are derived from the current counts
 * by undoing the changes since that revision, and are kept for up to 64 revisions ({@code HistoricalCounts}). These
 * pages scan the latest versions, and look up only the keys that have changed since. After more than 2,048 changes,
 * they use the index of all versions instead. That index is slower per key and, as in etcd, also contains the keys that
 * were deleted since the last compaction. If stepping over these deleted keys would cost more than reading the changes,
 * the read scans the latest versions even after more than 2,048 changes.
 *
 * <p>The cost of a read at a past revision thus still depends on the history. The read uses the cheaper of the two
 * methods, but the index is on disk, whereas etcd's is in memory.
 *
 * <h2>Ranges that are read repeatedly are cached</h2>
 *
 * <p>RocksDB's iterator steps over every recent version of a key, so a range of overwritten keys costs several times as
 * much as a fresh one. A quarter of the store's cache therefore holds decoded pages of 64 keys ({@code RangeCache}).
 * Each entry updates the pages that it touches before its state is published, and a reader of an older state reads
 * those pages from RocksDB. A page is filled only on its second read, so a list that does not fit into the cache
 * creates little garbage.
 *
 * <p>With this cache, the store spends 0.1 to 0.4 microseconds per key instead of 1.7 to 3.0. A cache of values by
 * revision would need no updates, but it gained nothing because it still needs the iterator.
 *
 * <h2>Recently read small keys are cached</h2>
 *
 * <p>A get takes two lookups in RocksDB, which accounted for a tenth of its CPU time. {@code KeyCache} therefore keeps
 * 512 keys of up to 1 KiB. A write only records its revision in the key's slot, which costs almost nothing. With 64
 * clients that read one key, the cache raised throughput by 16% (interquartile range 10% to 23%).
 *
 * <h2>Revisions have timestamps with a precision of one second</h2>
 *
 * <p>A timestamp in every row of the history would change etcd's format and hashes. Instead, the first entry of each
 * second writes one row with the next revision ({@code RevisionTimes}), and a lookup by time uses binary search. The
 * result is exact for whole seconds, and needs no state in memory. Compaction deletes these rows, once per hour of
 * history.
 */
@NullMarked
package io.cairn.store.keys;

import org.jspecify.annotations.NullMarked;
