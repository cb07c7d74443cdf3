/**
 * Commands that work on directories without a running peer: verify and restore a backup, reset a member, and recover a
 * cluster that has lost its quorum. See {@link io.cairn.server.offline.OfflineMain}.
 */
@NullMarked
package io.cairn.server.offline;

import org.jspecify.annotations.NullMarked;
