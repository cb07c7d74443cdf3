/** Services for operators: members, alarms, snapshots, health and traffic. */
@NullMarked
package io.cairn.server.etcd.maintenance;

import org.jspecify.annotations.NullMarked;
