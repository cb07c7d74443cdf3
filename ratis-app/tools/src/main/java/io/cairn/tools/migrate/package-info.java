/**
 * Replicates the changes of a running etcd or Cairn cluster to a new cluster that was restored from its snapshot. Start
 * with {@link io.cairn.tools.migrate.Migration}.
 */
@NullMarked
package io.cairn.tools.migrate;

import org.jspecify.annotations.NullMarked;
