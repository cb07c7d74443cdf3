package io.cairn.store;

import io.cairn.store.auth.Access;
import io.cairn.store.auth.Tenant;
import io.cairn.store.command.GrowthEstimate;

/**
 * The user who sent a command, and what the command may use.
 *
 * @param user the name of the user; empty if unauthenticated
 * @param tenant the {@link Tenant} whose share of each limit the command counts against. No shares apply before cluster
 *     version 7.
 * @param access the authorizer at the time of the command
 * @param hasSpace whether the command may add data. During a NOSPACE alarm, only a {@linkplain GrowthEstimate#isCursorCommit cursor commit} may.
 */
record Sender(String user, Tenant tenant, Access access, boolean hasSpace) {}
