/**
 * etcd's users, roles and permissions. Start with {@code AddUser} for changes and {@code Access} for permission
 * checks.
 *
 * <h2>Permissions are checked when a write is applied</h2>
 *
 * <p>In etcd, a request can fail because users or roles changed while it was in flight. In Cairn, a write carries its
 * user, and every peer checks the permissions as of that entry of the Raft log. See {@code docs/guides/security.md}.
 *
 * <h2>Each user's share of a limit adapts to the other users</h2>
 *
 * <p>A fixed quota per user would need a setting, or would waste most of a limit in a cluster with one application.
 * Instead, an eighth of each limit is reserved for administrators. Of the remainder, a user may take three quarters of
 * the amount that other users do not hold ({@code Tenant}). For example, of 1,024 cursors, the first user can create
 * 672 and the second 168.
 *
 * <p>Connections without a login cannot be limited by rejecting them, because an administrator's next login arrives on
 * such a connection. Such connections may therefore use all free capacity, but a peer closes them first when it needs
 * room.
 */
@NullMarked
package io.cairn.store.users;

import org.jspecify.annotations.NullMarked;
