/** Membership changes: requested on any peer, validated and executed by the leader. */
@NullMarked
package io.cairn.log.membership;

import org.jspecify.annotations.NullMarked;
