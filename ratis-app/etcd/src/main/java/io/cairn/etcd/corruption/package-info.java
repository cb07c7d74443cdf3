/**
 * The full check. An entry of the log begins it; every member then hashes its state after that entry, reads its tables and
 * snapshots, and reports through the log. Each member judges only itself.
 */
@NullMarked
package io.cairn.etcd.corruption;

import org.jspecify.annotations.NullMarked;
