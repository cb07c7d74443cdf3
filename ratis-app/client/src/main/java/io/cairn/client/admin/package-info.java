/**
 * APIs for administering a cluster, including its members, users, snapshots, backups and status. Obtain them from a
 * {@link io.cairn.client.CairnClient}. All types in this package are thread-safe.
 */
@NullMarked
package io.cairn.client.admin;

import org.jspecify.annotations.NullMarked;
