/** The cluster version: how it is raised, and what it keeps out of the log until then. */
@NullMarked
package io.cairn.consensus.version;

import org.jspecify.annotations.NullMarked;
