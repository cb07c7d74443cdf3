/** A cluster of real peer processes, each at its own address, and the means to query and control them. */
@NullMarked
package io.cairn.chaos.cluster;

import org.jspecify.annotations.NullMarked;
