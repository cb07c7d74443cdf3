/** The cluster's own state: members, invitations, alarms, checks, and the last batch of each peer. */
@NullMarked
package io.cairn.store.cluster;

import org.jspecify.annotations.NullMarked;
