/**
 * etcd's Auth service, which manages users, roles, passwords and tokens. Start with {@code AuthService}. The permission
 * checks are in {@code io.cairn.store.auth}.
 *
 * <h2>Logins are not written to the Raft log</h2>
 *
 * <p>In etcd, every login is an entry of the Raft log. In Cairn, tokens are signed with a replicated key, so every peer
 * accepts them without such an entry. As a consequence, only the peer on which a token was used knows the time of its
 * last use.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>An operator cannot diagnose an outage, because logging in requires a majority. Guarded by {@code PasswordLogin}
 *       and {@code Login}. Tested by {@code AuthorizationIT}, {@code LoginIT} and {@code OutageAdviceIT}.
 * </ul>
 */
@NullMarked
package io.cairn.server.etcd.auth;

import org.jspecify.annotations.NullMarked;
