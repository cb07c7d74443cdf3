/** Membership changes: requested on any peer, validated and executed by the leader. */
@NullMarked
package io.cairn.consensus.membership;

import org.jspecify.annotations.NullMarked;
