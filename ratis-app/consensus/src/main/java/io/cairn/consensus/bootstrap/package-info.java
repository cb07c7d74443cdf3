/**
 * Makes a data directory a member of a cluster. It either bootstraps a new cluster with the other initial members, or
 * joins an existing one, as a new member or in place of a member that has lost its data.
 */
@NullMarked
package io.cairn.consensus.bootstrap;

import org.jspecify.annotations.NullMarked;
