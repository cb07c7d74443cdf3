/**
 * The commands that change the cluster's membership and leadership. Start with {@code MemberCommand}. The leader plans
 * and validates each change, so these commands contain no membership rules of their own.
 */
@NullMarked
package io.cairn.cli.members;

import org.jspecify.annotations.NullMarked;
