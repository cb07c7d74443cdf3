/** Copies the changes of a running etcd or Cairn cluster to a cluster that was restored from its snapshot. */
@NullMarked
package io.cairn.tools.migrate;

import org.jspecify.annotations.NullMarked;
