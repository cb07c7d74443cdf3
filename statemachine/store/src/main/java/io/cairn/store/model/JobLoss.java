package io.cairn.store.model;

/** Whether a job's previous attempt ended with the death of its worker, and what that says about the job. The ordinals are stored. */
public enum JobLoss {
    NONE,
    /** The worker held other jobs too, or the cluster was restored, so this job may be innocent. */
    SHARED,
    /** The worker held no other job. */
    ALONE
}
