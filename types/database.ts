// The tables of community_core for Kysely. Written by `make types` from a database: do not edit.

import type { ColumnType, Insertable, Selectable, Updateable } from "kysely";

export type Generated<T> = T extends ColumnType<infer S, infer I, infer U>
  ? ColumnType<S, I | undefined, U>
  : ColumnType<T, T | undefined, T>;

export type Int8 = ColumnType<string, bigint | number | string, bigint | number | string>;

export type Json = JsonValue;

export type JsonArray = JsonValue[];

export type JsonObject = {
  [x: string]: JsonValue | undefined;
};

export type JsonPrimitive = boolean | number | string | null;

export type JsonValue = JsonArray | JsonObject | JsonPrimitive;

export type Numeric = ColumnType<string, number | string, number | string>;

export type Timestamp = ColumnType<Date, Date | string, Date | string>;

type Qualified<Schema extends string, Tables> = {
  [Name in keyof Tables & string as `${Schema}.${Name}`]: Tables[Name];
};

export namespace forum {
  export interface CommunityPostLikeTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    post_id: ColumnType<string, string, never>;
    user_id: ColumnType<string, string | undefined, never>;
  }

  export type CommunityPostLike = Selectable<CommunityPostLikeTable>;
  export type NewCommunityPostLike = Insertable<CommunityPostLikeTable>;
  export type CommunityPostLikeUpdate = Updateable<CommunityPostLikeTable>;

  export interface CommunityPostReplyTable {
    author_id: ColumnType<string, string | undefined, never>;
    /**
     * Not blank, at most 10,000 characters.
     */
    content: string;
    created_at: Generated<Timestamp>;
    /**
     * Set by delete_reply, cleared by restore_content. Meanwhile only the author, staff and service_role see the reply.
     */
    deleted_at: Timestamp | null;
    /**
     * True if the author deleted the reply. Authors can undo only their own deletion, for a day.
     */
    deleted_by_author: Generated<boolean>;
    id: Generated<string>;
    post_id: ColumnType<string, string, never>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type CommunityPostReply = Selectable<CommunityPostReplyTable>;
  export type NewCommunityPostReply = Insertable<CommunityPostReplyTable>;
  export type CommunityPostReplyUpdate = Updateable<CommunityPostReplyTable>;

  export interface CommunityPostTable {
    author_id: ColumnType<string, string | undefined, never>;
    /**
     * The category by which the application groups posts; may be NULL. At most 100 characters.
     */
    category: string | null;
    /**
     * Not blank, at most 100,000 characters.
     */
    content: string;
    created_at: Generated<Timestamp>;
    /**
     * Set by delete_post, cleared by restore_content. Meanwhile only the author, staff and service_role see the post.
     */
    deleted_at: Timestamp | null;
    /**
     * True if the author deleted it. Authors can undo only their own deletion, for a day.
     */
    deleted_by_author: Generated<boolean>;
    id: Generated<string>;
    /**
     * True if the post is shown at the top of the feed. Set by pin_post.
     */
    is_pinned: Generated<boolean>;
    /**
     * The number of likes, maintained by a counter.
     */
    likes_count: ColumnType<number, never, never>;
    /**
     * Replies that are not deleted. Maintained by the counter engine.
     */
    replies_count: ColumnType<number, never, never>;
    /**
     * May be missing; at most 300 characters.
     */
    title: string | null;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type CommunityPost = Selectable<CommunityPostTable>;
  export type NewCommunityPost = Insertable<CommunityPostTable>;
  export type CommunityPostUpdate = Updateable<CommunityPostTable>;

  export interface CommunityResourceTable {
    /**
     * free: a guest may download it for an email address; member-only: members alone.
     */
    access: Generated<"free" | "member-only">;
    category: "client-acquisition" | "development" | "business" | "templates" | "marketing";
    created_at: Generated<Timestamp>;
    /**
     * Set by delete_resource, cleared by restore_content. Meanwhile only staff and service_role see the resource.
     */
    deleted_at: Timestamp | null;
    description: string;
    difficulty: "beginner" | "intermediate" | "advanced" | null;
    /**
     * The number of recorded downloads, maintained by a counter.
     */
    download_count: ColumnType<number, never, never>;
    file_size: string | null;
    /**
     * The URL of the file. A trigger moves the value to resource_files, and then sets this column to NULL.
     */
    file_url: string | null;
    format: string;
    id: Generated<string>;
    /**
     * True if the resource was published recently. Set by refresh_resource_flags().
     */
    is_new: Generated<boolean>;
    /**
     * True if many people have downloaded the resource. Set by refresh_resource_flags().
     */
    is_popular: Generated<boolean>;
    /**
     * The time from which the resource is listed. NULL means that it is not listed.
     */
    published_at: Timestamp | null;
    /**
     * Average of the ratings, to two decimals; 0 without any. Maintained by the counter engine.
     */
    rating: ColumnType<string, never, never>;
    tags: string[] | null;
    title: string;
    type: "template" | "guide" | "checklist" | "video" | "course" | "tool";
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type CommunityResource = Selectable<CommunityResourceTable>;
  export type NewCommunityResource = Insertable<CommunityResourceTable>;
  export type CommunityResourceUpdate = Updateable<CommunityResourceTable>;

  export interface CourseTable {
    id: Generated<string>;
  }

  export type Course = Selectable<CourseTable>;
  export type NewCourse = Insertable<CourseTable>;
  export type CourseUpdate = Updateable<CourseTable>;

  export interface GoalMetricTable {
    created_at: Generated<Timestamp>;
    /**
     * The days from started_at to completed_at, including pauses, rounded up. It is at least 1.
     */
    days_to_complete: number | null;
    /**
     * Compares days_to_complete with the median of the members' fastest attempts at the goal: fast at up to 0.75 times the median, slow at 1.25 times or more, and otherwise steady. Updated when another person completes the goal.
     */
    execution_pace: "fast" | "steady" | "slow" | null;
    /**
     * Per cent of the actions that are not lessons, rounded. NULL without actions.
     */
    execution_rate: number | null;
    id: Generated<string>;
    /**
     * Minutes of learning in an hour of activity: 60 × lessons / actions, rounded. NULL without actions.
     */
    learn_rate: number | null;
    /**
     * The rank by days_to_complete among the members who completed the goal, where 1 is the fastest. Each other member counts once, with the fastest attempt. Ties share a rank, as in 1, 1, 3. Updated when another person completes the goal.
     */
    ranking: number | null;
    updated_at: Generated<Timestamp>;
    user_goal_history_id: string;
  }

  export type GoalMetric = Selectable<GoalMetricTable>;
  export type NewGoalMetric = Insertable<GoalMetricTable>;
  export type GoalMetricUpdate = Updateable<GoalMetricTable>;

  export interface LastVisitTable {
    user_id: Generated<string>;
    visited_at: Generated<Timestamp>;
  }

  export type LastVisit = Selectable<LastVisitTable>;
  export type NewLastVisit = Insertable<LastVisitTable>;
  export type LastVisitUpdate = Updateable<LastVisitTable>;

  export interface ProfileTable {
    /**
     * The address of the picture beside posts. Until it is first set, the picture given at sign-up is shown.
     */
    avatar_url: string | null;
    /**
     * The active goal that the person started or resumed last; maintained by triggers on user_goal_history.
     */
    current_goal_id: string | null;
    /**
     * A column for the application. The module neither reads nor writes it.
     */
    current_track_id: string | null;
    /**
     * The name beside posts. Until it is first set, the name given at sign-up is shown.
     */
    display_name: string | null;
    /**
     * The user, as in auth.users.
     */
    id: string;
  }

  export type Profile = Selectable<ProfileTable>;
  export type NewProfile = Insertable<ProfileTable>;
  export type ProfileUpdate = Updateable<ProfileTable>;

  export interface QuotaUsageTable {
    quota: string;
    /**
     * 24 hours after the first counted row. The count then starts again.
     */
    resets_at: Timestamp;
    used: number;
    user_id: string;
  }

  export type QuotaUsage = Selectable<QuotaUsageTable>;
  export type NewQuotaUsage = Insertable<QuotaUsageTable>;
  export type QuotaUsageUpdate = Updateable<QuotaUsageTable>;

  export interface RemovedContentTable {
    removed_at: Generated<Timestamp>;
    target_id: string;
    target_type: "post" | "reply";
  }

  export type RemovedContent = Selectable<RemovedContentTable>;
  export type NewRemovedContent = Insertable<RemovedContentTable>;
  export type RemovedContentUpdate = Updateable<RemovedContentTable>;

  export interface ReportCaseTable {
    claimed_by: string | null;
    first_reported_at: Timestamp | null;
    reasons: string[] | null;
    report_id: string | null;
    reported_id: string | null;
    reports: Int8 | null;
    target_id: string | null;
    target_type: string | null;
  }

  export type ReportCase = Selectable<ReportCaseTable>;
  export type NewReportCase = Insertable<ReportCaseTable>;
  export type ReportCaseUpdate = Updateable<ReportCaseTable>;

  export interface ReportEvidenceTable {
    /**
     * A pseudonym, the same for all evidence against one person.
     */
    author: string;
    content: Json;
    created_at: Generated<Timestamp>;
    report_id: string;
  }

  export type ReportEvidence = Selectable<ReportEvidenceTable>;
  export type NewReportEvidence = Insertable<ReportEvidenceTable>;
  export type ReportEvidenceUpdate = Updateable<ReportEvidenceTable>;

  export interface ReportTable {
    created_at: Generated<Timestamp>;
    handled_at: Timestamp | null;
    handled_by: string | null;
    id: Generated<string>;
    reason: ColumnType<string, string, never>;
    /**
     * The author, set by the database.
     */
    reported_id: string | null;
    /**
     * NULL after the account is deleted.
     */
    reporter_id: ColumnType<string | null, string | null | undefined, never>;
    resolution_notes: string | null;
    /**
     * One of: open; claimed, while staff review the report; upheld, if it was justified; dismissed, if it was not.
     */
    status: Generated<"open" | "claimed" | "upheld" | "dismissed">;
    target_id: ColumnType<string, string, never>;
    /**
     * The kind of content: post, reply or review. A review is a row of resource_ratings.
     */
    target_type: "post" | "reply" | "review";
  }

  export type Report = Selectable<ReportTable>;
  export type NewReport = Insertable<ReportTable>;
  export type ReportUpdate = Updateable<ReportTable>;

  export interface ResourceCatalogTable {
    access: string | null;
    category: string | null;
    created_at: Timestamp | null;
    description: string | null;
    difficulty: string | null;
    download_count: number | null;
    file_size: string | null;
    file_url: string | null;
    format: string | null;
    id: string | null;
    is_new: boolean | null;
    is_popular: boolean | null;
    published_at: Timestamp | null;
    rating: Numeric | null;
    tags: string[] | null;
    title: string | null;
    type: string | null;
    updated_at: Timestamp | null;
  }

  export type ResourceCatalog = Selectable<ResourceCatalogTable>;
  export type NewResourceCatalog = Insertable<ResourceCatalogTable>;
  export type ResourceCatalogUpdate = Updateable<ResourceCatalogTable>;

  export interface ResourceDownloadTable {
    downloaded_at: Generated<Timestamp>;
    /**
     * The address that the person left. download_resource stores a guest's in lower case, and none for a member.
     */
    email: string | null;
    id: Generated<string>;
    /**
     * The IP address of the request, from request_address(). It is erased when the member's account is deleted.
     */
    ip_address: string | null;
    resource_id: string;
    /**
     * The request's header user-agent; erased with the member.
     */
    user_agent: string | null;
    /**
     * The member; NULL for a guest, and once the member is deleted.
     */
    user_id: string | null;
  }

  export type ResourceDownload = Selectable<ResourceDownloadTable>;
  export type NewResourceDownload = Insertable<ResourceDownloadTable>;
  export type ResourceDownloadUpdate = Updateable<ResourceDownloadTable>;

  export interface ResourceFileTable {
    file_url: string;
    resource_id: string;
  }

  export type ResourceFile = Selectable<ResourceFileTable>;
  export type NewResourceFile = Insertable<ResourceFileTable>;
  export type ResourceFileUpdate = Updateable<ResourceFileTable>;

  export interface ResourceRatingTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    /**
     * 1 to 5.
     */
    rating: number;
    resource_id: ColumnType<string, string, never>;
    /**
     * At most 10,000 characters.
     */
    review: string | null;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    user_id: ColumnType<string, string | undefined, never>;
  }

  export type ResourceRating = Selectable<ResourceRatingTable>;
  export type NewResourceRating = Insertable<ResourceRatingTable>;
  export type ResourceRatingUpdate = Updateable<ResourceRatingTable>;

  export interface TrackGoalTable {
    id: Generated<string>;
    track_id: string | null;
  }

  export type TrackGoal = Selectable<TrackGoalTable>;
  export type NewTrackGoal = Insertable<TrackGoalTable>;
  export type TrackGoalUpdate = Updateable<TrackGoalTable>;

  export interface UserActionTable {
    /**
     * The time or day of the action; NULL: the time at which it was recorded.
     */
    action_date: Generated<Timestamp | null>;
    action_type_id: string | null;
    /**
     * The course, if the action was a lesson; otherwise NULL.
     */
    course_id: string | null;
    created_at: Generated<Timestamp | null>;
    description: string | null;
    details: string | null;
    goal_id: string | null;
    id: Generated<string>;
    metadata: Json | null;
    points: number | null;
    title: string | null;
    user_id: string;
  }

  export type UserAction = Selectable<UserActionTable>;
  export type NewUserAction = Insertable<UserActionTable>;
  export type UserActionUpdate = Updateable<UserActionTable>;

  export interface UserGoalHistoryTable {
    completed_at: Timestamp | null;
    created_at: Generated<Timestamp>;
    goal_id: string;
    id: Generated<string>;
    paused_at: Timestamp | null;
    /**
     * The progress in percent, as reported by the person. It is 100 once the goal is completed.
     */
    progress: Generated<number>;
    started_at: Generated<Timestamp>;
    status: Generated<"active" | "completed" | "paused">;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    user_id: string;
  }

  export type UserGoalHistory = Selectable<UserGoalHistoryTable>;
  export type NewUserGoalHistory = Insertable<UserGoalHistoryTable>;
  export type UserGoalHistoryUpdate = Updateable<UserGoalHistoryTable>;

  export interface Database {
    community_post_likes: CommunityPostLikeTable;
    community_post_replies: CommunityPostReplyTable;
    community_posts: CommunityPostTable;
    community_resources: CommunityResourceTable;
    courses: CourseTable;
    goal_metrics: GoalMetricTable;
    last_visits: LastVisitTable;
    profiles: ProfileTable;
    quota_usage: QuotaUsageTable;
    removed_content: RemovedContentTable;
    report_cases: ReportCaseTable;
    report_evidence: ReportEvidenceTable;
    reports: ReportTable;
    resource_catalog: ResourceCatalogTable;
    resource_downloads: ResourceDownloadTable;
    resource_files: ResourceFileTable;
    resource_ratings: ResourceRatingTable;
    track_goals: TrackGoalTable;
    user_actions: UserActionTable;
    user_goal_history: UserGoalHistoryTable;
  }
}

export namespace founders {
  export interface BenchmarkIndustryAggregateTable {
    avg_irs_score: Numeric | null;
    founder_count: Int8 | null;
    industry: string | null;
    median_irs_score: Numeric | null;
  }

  export type BenchmarkIndustryAggregate = Selectable<BenchmarkIndustryAggregateTable>;
  export type NewBenchmarkIndustryAggregate = Insertable<BenchmarkIndustryAggregateTable>;
  export type BenchmarkIndustryAggregateUpdate = Updateable<BenchmarkIndustryAggregateTable>;

  export interface BenchmarkStageAggregateTable {
    avg_irs_score: Numeric | null;
    founder_count: Int8 | null;
    median_irs_score: Numeric | null;
    stage: string | null;
  }

  export type BenchmarkStageAggregate = Selectable<BenchmarkStageAggregateTable>;
  export type NewBenchmarkStageAggregate = Insertable<BenchmarkStageAggregateTable>;
  export type BenchmarkStageAggregateUpdate = Updateable<BenchmarkStageAggregateTable>;

  export interface CohortMemberTable {
    cohort_id: string;
    id: Generated<string>;
    /**
     * True while the member is in the cohort.
     */
    is_active: Generated<boolean>;
    joined_at: Generated<Timestamp>;
    /**
     * The time from which the member no longer reads the cohort. Setting a past time clears is_active, and setting is_active again clears it.
     */
    left_at: Timestamp | null;
    role: Generated<"member" | "facilitator">;
    user_id: string;
  }

  export type CohortMember = Selectable<CohortMemberTable>;
  export type NewCohortMember = Insertable<CohortMemberTable>;
  export type CohortMemberUpdate = Updateable<CohortMemberTable>;

  export interface CohortTable {
    cohort_type: Generated<"stage" | "industry" | "custom">;
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    match_criteria: Generated<Json | null>;
    /**
     * The maximum number of active members. It is enforced even when people join concurrently.
     */
    max_members: Generated<number>;
    name: string;
    /**
     * A forming or active cohort accepts new members, and an archived one does not.
     */
    status: Generated<"forming" | "active" | "archived">;
    /**
     * The last change of the cohort or of its members.
     */
    updated_at: Generated<Timestamp>;
  }

  export type Cohort = Selectable<CohortTable>;
  export type NewCohort = Insertable<CohortTable>;
  export type CohortUpdate = Updateable<CohortTable>;

  export interface CommunityTable {
    id: Generated<string>;
    is_sponsored: Generated<boolean>;
    /**
     * The parent community, or NULL for a top-level one. A community cannot be its own ancestor.
     */
    parent_community_id: string | null;
    /**
     * The tier a member needs: 0 Free, 1 Pro, 2 Studio. The module does not enforce it.
     */
    tier_required: Generated<number>;
  }

  export type Community = Selectable<CommunityTable>;
  export type NewCommunity = Insertable<CommunityTable>;
  export type CommunityUpdate = Updateable<CommunityTable>;

  export interface CommunityDirectoryTable {
    achievements: string[] | null;
    avatar_url: string | null;
    bio: string | null;
    display_name: string | null;
    hides_nothing: boolean | null;
    industry: string | null;
    stage: string | null;
    user_id: string | null;
  }

  export type CommunityDirectory = Selectable<CommunityDirectoryTable>;
  export type NewCommunityDirectory = Insertable<CommunityDirectoryTable>;
  export type CommunityDirectoryUpdate = Updateable<CommunityDirectoryTable>;

  export interface CommunityProfileTable {
    achievements: Generated<string[]>;
    avatar_url: string | null;
    /**
     * At most 5,000 characters.
     */
    bio: Generated<string>;
    created_at: Generated<Timestamp>;
    /**
     * At most 100 characters, not only invisible ones. A person's first profile takes the name given at sign-up if it has none.
     */
    display_name: Generated<string>;
    id: Generated<string>;
    industry: string | null;
    stage: string | null;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    user_id: Generated<string>;
    /**
     * show_name, show_stage, show_industry, show_bio, show_achievements: others see a column only if its key is true.
     */
    visibility_settings: Generated<Json>;
  }

  export type CommunityProfile = Selectable<CommunityProfileTable>;
  export type NewCommunityProfile = Insertable<CommunityProfileTable>;
  export type CommunityProfileUpdate = Updateable<CommunityProfileTable>;

  export interface ConsentAuditLogTable {
    category: string;
    changed_at: ColumnType<Date, never, never>;
    id: Generated<string>;
    /**
     * The client's IP address, from the header X-Forwarded-For or else X-Real-IP; NULL if there is none. The setting community_core.trusted_proxies determines which entry of the header is used.
     */
    ip_address: string | null;
    new_value: boolean;
    previous_value: boolean;
    /**
     * The version of the text that was agreed to or withdrawn; NULL if the consent had none.
     */
    text_version: string | null;
    user_agent: string | null;
    /**
     * The person who gave or withdrew the consent; NULL after the user is deleted. No foreign key, so that the entry stays.
     */
    user_id: string | null;
  }

  export type ConsentAuditLog = Selectable<ConsentAuditLogTable>;
  export type NewConsentAuditLog = Insertable<ConsentAuditLogTable>;
  export type ConsentAuditLogUpdate = Updateable<ConsentAuditLogTable>;

  export interface ConsentPreferenceTable {
    category: "benchmarks" | "social_feed" | "directory" | "messaging" | "investor_intros";
    enabled: Generated<boolean>;
    id: Generated<string>;
    /**
     * The version of the text that the person agreed to, such as a date or a hash. It cannot be erased from consent_audit_log, so it must not identify the person.
     */
    text_version: string | null;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    user_id: Generated<string>;
  }

  export type ConsentPreference = Selectable<ConsentPreferenceTable>;
  export type NewConsentPreference = Insertable<ConsentPreferenceTable>;
  export type ConsentPreferenceUpdate = Updateable<ConsentPreferenceTable>;

  export interface DirectoryEntryTable {
    achievements: string[] | null;
    /**
     * The member's picture, which is hidden if the name is hidden.
     */
    avatar_url: ColumnType<string | null, never, never>;
    bio: ColumnType<string | null, never, never>;
    display_name: ColumnType<string | null, never, never>;
    /**
     * True if visibility_settings hides no column, so that other members may read the whole profile of a listed member.
     */
    hides_nothing: ColumnType<boolean, never, never>;
    industry: ColumnType<string | null, never, never>;
    /**
     * The database created the profile, and no client has changed it.
     */
    is_automatic: ColumnType<boolean, never, never>;
    /**
     * The person consents to category directory.
     */
    is_listed: ColumnType<boolean, never, never>;
    stage: ColumnType<string | null, never, never>;
    user_id: string;
  }

  export type DirectoryEntry = Selectable<DirectoryEntryTable>;
  export type NewDirectoryEntry = Insertable<DirectoryEntryTable>;
  export type DirectoryEntryUpdate = Updateable<DirectoryEntryTable>;

  export interface EngagementStreakTable {
    /**
     * Days in a row up to last_checkin_date.
     */
    current_streak: Generated<number>;
    id: Generated<string>;
    last_checkin_date: Timestamp | null;
    longest_streak: Generated<number>;
    streak_started_at: Timestamp | null;
    total_checkins: Generated<number>;
    updated_at: Generated<Timestamp>;
    user_id: string;
  }

  export type EngagementStreak = Selectable<EngagementStreakTable>;
  export type NewEngagementStreak = Insertable<EngagementStreakTable>;
  export type EngagementStreakUpdate = Updateable<EngagementStreakTable>;

  export interface ExpertListingTable {
    created_at: Generated<Timestamp>;
    /**
     * Not blank, at most 10,000 characters.
     */
    description: string;
    expertise_type: "design_review" | "tech_architecture" | "gtm_strategy" | "fundraising" | "legal" | "other";
    id: Generated<string>;
    is_active: Generated<boolean>;
    /**
     * Not blank, at most 200 characters.
     */
    title: string;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    user_id: ColumnType<string, string | undefined, never>;
  }

  export type ExpertListing = Selectable<ExpertListingTable>;
  export type NewExpertListing = Insertable<ExpertListingTable>;
  export type ExpertListingUpdate = Updateable<ExpertListingTable>;

  export interface FounderConnectionTable {
    /**
     * The people of the pair who block the other: none, one or both. Only they can remove their block.
     */
    blocked_by: Generated<string[]>;
    created_at: Generated<Timestamp>;
    /**
     * The time at which the recipient declined. It is retained if one of the two then blocks the other.
     */
    declined_at: Timestamp | null;
    id: Generated<string>;
    recipient_id: ColumnType<string, string, never>;
    /**
     * The person who asked, or who blocked first.
     */
    requester_id: ColumnType<string, string | undefined, never>;
    source: Generated<"directory" | "cohort" | "fred_suggestion" | "community">;
    /**
     * pending, then accepted or declined by the recipient; blocked by either, at any time.
     */
    status: Generated<"pending" | "accepted" | "blocked" | "declined">;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type FounderConnection = Selectable<FounderConnectionTable>;
  export type NewFounderConnection = Insertable<FounderConnectionTable>;
  export type FounderConnectionUpdate = Updateable<FounderConnectionTable>;

  export interface FounderMessageTable {
    /**
     * Not blank, at most 10,000 characters.
     */
    content: ColumnType<string, string, never>;
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    /**
     * A flag for the application, which only the service role can set, when it inserts the message.
     */
    is_fred_facilitated: Generated<boolean>;
    /**
     * Only the recipient sets it.
     */
    is_read: Generated<boolean>;
    metadata: Generated<Json | null>;
    recipient_id: ColumnType<string, string, never>;
    sender_id: ColumnType<string, string | undefined, never>;
  }

  export type FounderMessage = Selectable<FounderMessageTable>;
  export type NewFounderMessage = Insertable<FounderMessageTable>;
  export type FounderMessageUpdate = Updateable<FounderMessageTable>;

  export interface InvestorReadinessScoreTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    overall_score: Numeric;
    user_id: string;
  }

  export type InvestorReadinessScore = Selectable<InvestorReadinessScoreTable>;
  export type NewInvestorReadinessScore = Insertable<InvestorReadinessScoreTable>;
  export type InvestorReadinessScoreUpdate = Updateable<InvestorReadinessScoreTable>;

  export interface IrsByGroupTable {
    average: Numeric | null;
    contributors: Int8 | null;
    industry: string | null;
    median: Numeric | null;
    p25: Numeric | null;
    p75: Numeric | null;
    p90: Numeric | null;
    released_at: Timestamp | null;
    stage: string | null;
  }

  export type IrsByGroup = Selectable<IrsByGroupTable>;
  export type NewIrsByGroup = Insertable<IrsByGroupTable>;
  export type IrsByGroupUpdate = Updateable<IrsByGroupTable>;

  export interface MilestoneTable {
    id: Generated<string>;
  }

  export type Milestone = Selectable<MilestoneTable>;
  export type NewMilestone = Insertable<MilestoneTable>;
  export type MilestoneUpdate = Updateable<MilestoneTable>;

  export interface ProfileTable {
    /**
     * The user, as in auth.users.
     */
    id: string;
    industry: string | null;
    stage: string | null;
  }

  export type Profile = Selectable<ProfileTable>;
  export type NewProfile = Insertable<ProfileTable>;
  export type ProfileUpdate = Updateable<ProfileTable>;

  export interface QuotaUsageTable {
    quota: string;
    /**
     * 24 hours after the first counted row. The count then starts again.
     */
    resets_at: Timestamp;
    used: number;
    user_id: string;
  }

  export type QuotaUsage = Selectable<QuotaUsageTable>;
  export type NewQuotaUsage = Insertable<QuotaUsageTable>;
  export type QuotaUsageUpdate = Updateable<QuotaUsageTable>;

  export interface RemovedContentTable {
    removed_at: Generated<Timestamp>;
    target_id: string;
    target_type: Generated<string>;
  }

  export type RemovedContent = Selectable<RemovedContentTable>;
  export type NewRemovedContent = Insertable<RemovedContentTable>;
  export type RemovedContentUpdate = Updateable<RemovedContentTable>;

  export interface ReputationEventTable {
    created_at: Generated<Timestamp>;
    event_type: "intro_made" | "roundtable_participation" | "help_given" | "expertise_shared" | "mentor_session";
    id: Generated<string>;
    metadata: Generated<Json | null>;
    points: Generated<number>;
    source_id: string | null;
    source_type: string | null;
    user_id: string;
  }

  export type ReputationEvent = Selectable<ReputationEventTable>;
  export type NewReputationEvent = Insertable<ReputationEventTable>;
  export type ReputationEventUpdate = Updateable<ReputationEventTable>;

  export interface ReputationLeaderboardTable {
    display_name: string | null;
    points: Int8 | null;
    rank: Int8 | null;
    user_id: string | null;
  }

  export type ReputationLeaderboard = Selectable<ReputationLeaderboardTable>;
  export type NewReputationLeaderboard = Insertable<ReputationLeaderboardTable>;
  export type ReputationLeaderboardUpdate = Updateable<ReputationLeaderboardTable>;

  export interface SocialFeedCommentTable {
    author_id: ColumnType<string, string | undefined, never>;
    /**
     * Not blank, at most 10,000 characters.
     */
    content: string;
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    /**
     * The comment to which this one replies; NULL for a top-level comment.
     */
    parent_comment_id: ColumnType<string | null, string | null | undefined, never>;
    post_id: ColumnType<string, string, never>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type SocialFeedComment = Selectable<SocialFeedCommentTable>;
  export type NewSocialFeedComment = Insertable<SocialFeedCommentTable>;
  export type SocialFeedCommentUpdate = Updateable<SocialFeedCommentTable>;

  export interface SocialFeedPostTable {
    author_id: ColumnType<string, string | undefined, never>;
    /**
     * The number of comments, maintained by a counter.
     */
    comment_count: ColumnType<number, never, never>;
    /**
     * Not blank, at most 100,000 characters.
     */
    content: string;
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    is_public: Generated<boolean>;
    metadata: Generated<Json | null>;
    milestone_id: string | null;
    post_type: Generated<"milestone" | "achievement" | "update" | "shoutout">;
    /**
     * The number of reactions, maintained by a counter.
     */
    reaction_count: ColumnType<number, never, never>;
    /**
     * At most 300 characters; may be empty.
     */
    title: Generated<string>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    /**
     * Written by the service role.
     */
    view_count: Generated<number>;
  }

  export type SocialFeedPost = Selectable<SocialFeedPostTable>;
  export type NewSocialFeedPost = Insertable<SocialFeedPostTable>;
  export type SocialFeedPostUpdate = Updateable<SocialFeedPostTable>;

  export interface SocialFeedReactionTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    post_id: ColumnType<string, string, never>;
    reaction_type: Generated<"encourage" | "celebrate" | "insightful">;
    user_id: ColumnType<string, string | undefined, never>;
  }

  export type SocialFeedReaction = Selectable<SocialFeedReactionTable>;
  export type NewSocialFeedReaction = Insertable<SocialFeedReactionTable>;
  export type SocialFeedReactionUpdate = Updateable<SocialFeedReactionTable>;

  export interface SubcommunitySponsorTable {
    community_id: string;
    created_at: Generated<Timestamp>;
    expires_at: Timestamp | null;
    id: Generated<string>;
    is_active: Generated<boolean>;
    is_featured: Generated<boolean>;
    sponsor_logo_url: string | null;
    sponsor_name: string;
    sponsor_url: string | null;
    /**
     * The sponsor's account, if there is one. The sponsorship is retained when the account is deleted.
     */
    sponsor_user_id: string | null;
    started_at: Generated<Timestamp>;
    updated_at: Generated<Timestamp>;
  }

  export type SubcommunitySponsor = Selectable<SubcommunitySponsorTable>;
  export type NewSubcommunitySponsor = Insertable<SubcommunitySponsorTable>;
  export type SubcommunitySponsorUpdate = Updateable<SubcommunitySponsorTable>;

  export interface Database {
    benchmark_industry_aggregates: BenchmarkIndustryAggregateTable;
    benchmark_stage_aggregates: BenchmarkStageAggregateTable;
    cohort_members: CohortMemberTable;
    cohorts: CohortTable;
    communities: CommunityTable;
    community_directory: CommunityDirectoryTable;
    community_profiles: CommunityProfileTable;
    consent_audit_log: ConsentAuditLogTable;
    consent_preferences: ConsentPreferenceTable;
    directory_entries: DirectoryEntryTable;
    engagement_streaks: EngagementStreakTable;
    expert_listings: ExpertListingTable;
    founder_connections: FounderConnectionTable;
    founder_messages: FounderMessageTable;
    investor_readiness_scores: InvestorReadinessScoreTable;
    irs_by_group: IrsByGroupTable;
    milestones: MilestoneTable;
    profiles: ProfileTable;
    quota_usage: QuotaUsageTable;
    removed_content: RemovedContentTable;
    reputation_events: ReputationEventTable;
    reputation_leaderboard: ReputationLeaderboardTable;
    social_feed_comments: SocialFeedCommentTable;
    social_feed_posts: SocialFeedPostTable;
    social_feed_reactions: SocialFeedReactionTable;
    subcommunity_sponsors: SubcommunitySponsorTable;
  }
}

export namespace linkup {
  export type ConversationMode = "awaiting_invite_reply" | "idle" | "interviewing" | "linkup_forming" | "safety_hold";

  export type InviteState = "accepted" | "closed" | "declined" | "expired" | "pending";

  export type LinkupState = "broadcasting" | "canceled" | "completed" | "draft" | "expired" | "locked";

  export type ProfileState = "complete_full" | "complete_mvp" | "empty" | "partial" | "stale";

  export type RegionState = "closed" | "open" | "waitlisted";

  export type SafetyHoldState = "hard_hold" | "none" | "soft_hold";

  export type SubscriptionState = "active" | "canceled" | "none" | "past_due" | "trialing" | "unpaid";

  export type UserState = "active" | "deleted" | "interviewing" | "suspended" | "unverified" | "verified";

  export interface ActivityCatalogueTable {
    activity_key: string;
    created_at: Generated<Timestamp>;
    display_name: string;
    updated_at: Generated<Timestamp>;
  }

  export type ActivityCatalogue = Selectable<ActivityCatalogueTable>;
  export type NewActivityCatalogue = Insertable<ActivityCatalogueTable>;
  export type ActivityCatalogueUpdate = Updateable<ActivityCatalogueTable>;

  export interface AdditionalStripeCustomerTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    stripe_customer_id: string;
    user_id: string;
  }

  export type AdditionalStripeCustomer = Selectable<AdditionalStripeCustomerTable>;
  export type NewAdditionalStripeCustomer = Insertable<AdditionalStripeCustomerTable>;
  export type AdditionalStripeCustomerUpdate = Updateable<AdditionalStripeCustomerTable>;

  export interface AdminAuditLogTable {
    action: string;
    /**
     * The administrator; NULL for the system. No foreign key, so that the entry outlives the admin's account.
     */
    admin_user_id: string | null;
    created_at: ColumnType<Date, never, never>;
    id: Generated<string>;
    /**
     * The change. NULL after the person whom it concerns is erased, like target_id and reason.
     */
    payload: Generated<Json | null>;
    reason: string | null;
    target_id: string | null;
    target_type: string;
  }

  export type AdminAuditLog = Selectable<AdminAuditLogTable>;
  export type NewAdminAuditLog = Insertable<AdminAuditLogTable>;
  export type AdminAuditLogUpdate = Updateable<AdminAuditLogTable>;

  export interface AdminUserTable {
    created_at: Generated<Timestamp>;
    email: string;
    id: Generated<string>;
    role: "support" | "ops" | "engineering";
    updated_at: Generated<Timestamp>;
  }

  export type AdminUser = Selectable<AdminUserTable>;
  export type NewAdminUser = Insertable<AdminUserTable>;
  export type AdminUserUpdate = Updateable<AdminUserTable>;

  export interface AuthUserMapTable {
    auth_user_id: string;
    created_at: Generated<Timestamp>;
    user_id: string;
  }

  export type AuthUserMap = Selectable<AuthUserMapTable>;
  export type NewAuthUserMap = Insertable<AuthUserMapTable>;
  export type AuthUserMapUpdate = Updateable<AuthUserMapTable>;

  export interface ContactExchangeChoiceTable {
    choice: boolean;
    chooser_user_id: ColumnType<string, string | undefined, never>;
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    linkup_id: ColumnType<string, string, never>;
    target_user_id: ColumnType<string, string, never>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type ContactExchangeChoice = Selectable<ContactExchangeChoiceTable>;
  export type NewContactExchangeChoice = Insertable<ContactExchangeChoiceTable>;
  export type ContactExchangeChoiceUpdate = Updateable<ContactExchangeChoiceTable>;

  export interface ContactExchangeTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    linkup_id: ColumnType<string, string, never>;
    revealed_at: ColumnType<Date, never, never>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    user_a_id: ColumnType<string, string, never>;
    user_b_id: ColumnType<string, string, never>;
  }

  export type ContactExchange = Selectable<ContactExchangeTable>;
  export type NewContactExchange = Insertable<ContactExchangeTable>;
  export type ContactExchangeUpdate = Updateable<ContactExchangeTable>;

  export interface ConversationSessionTable {
    created_at: Generated<Timestamp>;
    expires_at: Timestamp | null;
    id: Generated<string>;
    last_inbound_message_sid: string | null;
    mode: Generated<ConversationMode>;
    state_token: Generated<string>;
    updated_at: Generated<Timestamp>;
    user_id: string;
  }

  export type ConversationSession = Selectable<ConversationSessionTable>;
  export type NewConversationSession = Insertable<ConversationSessionTable>;
  export type ConversationSessionUpdate = Updateable<ConversationSessionTable>;

  export interface DomainEventTable {
    correlation_id: string | null;
    created_at: ColumnType<Date, never, never>;
    entity_id: string;
    entity_type: string;
    event_type: string;
    from_state: string | null;
    id: Generated<string>;
    /**
     * A unique key. The database uses the form entity:id:transaction:number. An application that inserts its own events chooses their keys.
     */
    idempotency_key: string | null;
    payload: Generated<Json>;
    to_state: string | null;
  }

  export type DomainEvent = Selectable<DomainEventTable>;
  export type NewDomainEvent = Insertable<DomainEventTable>;
  export type DomainEventUpdate = Updateable<DomainEventTable>;

  export interface EntitlementTable {
    created_at: Generated<Timestamp>;
    effective_at: Generated<Timestamp>;
    eligible_to_initiate: Generated<boolean>;
    eligible_to_participate: Generated<boolean>;
    expires_at: Timestamp | null;
    id: Generated<string>;
    /**
     * If the value is stripe, the entitlement is updated with the subscription. An entitlement with another value, such as gift, is replaced by a paid subscription once it has expired, has both flags off, or is deleted.
     */
    source: Generated<string>;
    updated_at: Generated<Timestamp>;
    user_id: string;
  }

  export type Entitlement = Selectable<EntitlementTable>;
  export type NewEntitlement = Insertable<EntitlementTable>;
  export type EntitlementUpdate = Updateable<EntitlementTable>;

  export interface LinkupInviteExplanationTable {
    explainability: Json;
    invite_id: string;
  }

  export type LinkupInviteExplanation = Selectable<LinkupInviteExplanationTable>;
  export type NewLinkupInviteExplanation = Insertable<LinkupInviteExplanationTable>;
  export type LinkupInviteExplanationUpdate = Updateable<LinkupInviteExplanationTable>;

  export interface LinkupInviteTable {
    closed_at: Timestamp | null;
    created_at: Generated<Timestamp>;
    expires_at: Timestamp | null;
    /**
     * Write it here; a trigger moves it to linkup_invite_explanations, since the invited person reads this row.
     */
    explainability: Generated<Json>;
    id: Generated<string>;
    idempotency_key: string;
    invited_user_id: ColumnType<string, string, never>;
    linkup_id: ColumnType<string, string, never>;
    /**
     * The time at which a person on the waitlist was offered a place that became free after the lock.
     */
    offered_at: Timestamp | null;
    offered_options: Json | null;
    responded_at: Timestamp | null;
    response_message_sid: string | null;
    selected_option: string | null;
    sent_at: Timestamp | null;
    state: Generated<InviteState>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    /**
     * The time at which a person accepted a full LinkUp. The invite stays pending until a place becomes free.
     */
    waitlisted_at: Timestamp | null;
  }

  export type LinkupInvite = Selectable<LinkupInviteTable>;
  export type NewLinkupInvite = Insertable<LinkupInviteTable>;
  export type LinkupInviteUpdate = Updateable<LinkupInviteTable>;

  export interface LinkupOutcomeTable {
    attendance_response: "attended" | "no_show" | "unsure" | null;
    created_at: Generated<Timestamp>;
    do_again: boolean | null;
    feedback: string | null;
    id: Generated<string>;
    linkup_id: ColumnType<string, string, never>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    user_id: ColumnType<string, string | undefined, never>;
  }

  export type LinkupOutcome = Selectable<LinkupOutcomeTable>;
  export type NewLinkupOutcome = Insertable<LinkupOutcomeTable>;
  export type LinkupOutcomeUpdate = Updateable<LinkupOutcomeTable>;

  export interface LinkupParticipantTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    joined_at: Generated<Timestamp>;
    left_at: Timestamp | null;
    linkup_id: ColumnType<string, string, never>;
    role: "initiator" | "participant";
    status: Generated<"confirmed" | "canceled" | "no_show" | "attended">;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    user_id: ColumnType<string, string, never>;
  }

  export type LinkupParticipant = Selectable<LinkupParticipantTable>;
  export type NewLinkupParticipant = Insertable<LinkupParticipantTable>;
  export type LinkupParticipantUpdate = Updateable<LinkupParticipantTable>;

  export interface LinkupReminderTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    idempotency_key: string;
    linkup_id: string;
    reminder_type: string;
    scheduled_for: Timestamp;
    sent_at: Timestamp | null;
    status: Generated<"pending" | "sent" | "failed">;
    updated_at: Generated<Timestamp>;
    /**
     * Recipient; NULL for the whole group.
     */
    user_id: string | null;
  }

  export type LinkupReminder = Selectable<LinkupReminderTable>;
  export type NewLinkupReminder = Insertable<LinkupReminderTable>;
  export type LinkupReminderUpdate = Updateable<LinkupReminderTable>;

  export interface LinkupTable {
    acceptance_window_ends_at: Timestamp | null;
    /**
     * The plan of the LinkUp; see valid_brief.
     */
    brief: Json;
    canceled_reason: string | null;
    correlation_id: string | null;
    created_at: Generated<Timestamp>;
    event_time: Timestamp | null;
    id: Generated<string>;
    initiator_user_id: string;
    linkup_create_key: string;
    /**
     * A version for optimistic locking, which never falls. lock_linkup raises it, and the service may. Callers pass the value that they have read to lock_linkup.
     */
    lock_version: Generated<number>;
    locked_at: ColumnType<Date | null, never, never>;
    max_size: Generated<number>;
    min_size: Generated<number>;
    region_id: string;
    state: Generated<LinkupState>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    venue: Json | null;
  }

  export type Linkup = Selectable<LinkupTable>;
  export type NewLinkup = Insertable<LinkupTable>;
  export type LinkupUpdate = Updateable<LinkupTable>;

  export interface MagicLinkTable {
    consumed_at: Timestamp | null;
    created_at: Generated<Timestamp>;
    expires_at: Timestamp;
    id: Generated<string>;
    linkup_id: string | null;
    purpose: string;
    token_hash: string;
    user_id: string;
  }

  export type MagicLink = Selectable<MagicLinkTable>;
  export type NewMagicLink = Insertable<MagicLinkTable>;
  export type MagicLinkUpdate = Updateable<MagicLinkTable>;

  export interface MessageEventTable {
    correlation_id: string | null;
    created_at: ColumnType<Date, never, never>;
    event_type: string;
    id: Generated<string>;
    payload: Json;
    user_id: string | null;
  }

  export type MessageEvent = Selectable<MessageEventTable>;
  export type NewMessageEvent = Insertable<MessageEventTable>;
  export type MessageEventUpdate = Updateable<MessageEventTable>;

  export interface MetPersonTable {
    first_name: string | null;
    linkup_id: string | null;
    user_id: string | null;
  }

  export type MetPerson = Selectable<MetPersonTable>;
  export type NewMetPerson = Insertable<MetPersonTable>;
  export type MetPersonUpdate = Updateable<MetPersonTable>;

  export interface MyContactTable {
    first_name: string | null;
    last_name: string | null;
    phone_e164: string | null;
    revealed_at: Timestamp | null;
    user_id: string | null;
  }

  export type MyContact = Selectable<MyContactTable>;
  export type NewMyContact = Insertable<MyContactTable>;
  export type MyContactUpdate = Updateable<MyContactTable>;

  export interface MyGroupTable {
    first_name: string | null;
    linkup_id: string | null;
    role: string | null;
    status: string | null;
    user_id: string | null;
  }

  export type MyGroup = Selectable<MyGroupTable>;
  export type NewMyGroup = Insertable<MyGroupTable>;
  export type MyGroupUpdate = Updateable<MyGroupTable>;

  export interface OtpSessionTable {
    attempts: Generated<number>;
    created_at: Generated<Timestamp>;
    expires_at: Timestamp;
    id: Generated<string>;
    otp_hash: string;
    updated_at: Generated<Timestamp>;
    user_id: string;
    verified_at: Timestamp | null;
  }

  export type OtpSession = Selectable<OtpSessionTable>;
  export type NewOtpSession = Insertable<OtpSessionTable>;
  export type OtpSessionUpdate = Updateable<OtpSessionTable>;

  export interface ProfileEventTable {
    correlation_id: string | null;
    created_at: ColumnType<Date, never, never>;
    event_type: string;
    id: Generated<string>;
    idempotency_key: string;
    /**
     * Each changed column with its old and new value.
     */
    payload: Json;
    source: string;
    user_id: string;
  }

  export type ProfileEvent = Selectable<ProfileEventTable>;
  export type NewProfileEvent = Insertable<ProfileEventTable>;
  export type ProfileEventUpdate = Updateable<ProfileEventTable>;

  export interface ProfileTable {
    active_intent: Json | null;
    /**
     * Activities that the person likes, with times and motives; see valid_activity_patterns.
     */
    activity_patterns: Generated<Json>;
    /**
     * Activities and conditions that the person refuses; see valid_boundaries.
     */
    boundaries: Generated<Json>;
    completed_at: Timestamp | null;
    created_at: Generated<Timestamp>;
    /**
     * Factors of any name, whose range_value and confidence are from 0 to 1; see valid_fingerprint.
     */
    fingerprint: Generated<Json>;
    id: Generated<string>;
    last_interview_step: string | null;
    preferences: Generated<Json>;
    stale_at: Timestamp | null;
    state: Generated<ProfileState>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    user_id: ColumnType<string, string | undefined, never>;
  }

  export type Profile = Selectable<ProfileTable>;
  export type NewProfile = Insertable<ProfileTable>;
  export type ProfileUpdate = Updateable<ProfileTable>;

  export interface QuotaUsageTable {
    quota: string;
    /**
     * 24 hours after the first counted row. The count then starts again.
     */
    resets_at: Timestamp;
    used: number;
    user_id: string;
  }

  export type QuotaUsage = Selectable<QuotaUsageTable>;
  export type NewQuotaUsage = Insertable<QuotaUsageTable>;
  export type QuotaUsageUpdate = Updateable<QuotaUsageTable>;

  export interface RegionMembershipTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    joined_at: Generated<Timestamp>;
    region_id: string;
    released_at: Timestamp | null;
    status: "active" | "waitlisted";
    updated_at: Generated<Timestamp>;
    user_id: string;
  }

  export type RegionMembership = Selectable<RegionMembershipTable>;
  export type NewRegionMembership = Insertable<RegionMembershipTable>;
  export type RegionMembershipUpdate = Updateable<RegionMembershipTable>;

  export interface RegionTable {
    created_at: Generated<Timestamp>;
    display_name: string;
    /**
     * The region's area as JSON, such as a polygon or a list of zip codes. The module does not interpret it.
     */
    geometry: Json;
    id: Generated<string>;
    /**
     * The application's rules for the region as JSON, such as a minimum density of members. The module does not interpret them.
     */
    rules: Generated<Json>;
    slug: string;
    state: Generated<RegionState>;
    updated_at: Generated<Timestamp>;
  }

  export type Region = Selectable<RegionTable>;
  export type NewRegion = Insertable<RegionTable>;
  export type RegionUpdate = Updateable<RegionTable>;

  export interface SafetyHoldTable {
    applied_at: Timestamp | null;
    applied_by_admin: string | null;
    /**
     * The time at which the hold was lifted. Setting it also sets state to none. A new hold clears it.
     */
    cleared_at: Timestamp | null;
    created_at: Generated<Timestamp>;
    expires_at: Timestamp | null;
    id: Generated<string>;
    reason: string | null;
    state: Generated<SafetyHoldState>;
    updated_at: Generated<Timestamp>;
    user_id: string;
  }

  export type SafetyHold = Selectable<SafetyHoldTable>;
  export type NewSafetyHold = Insertable<SafetyHoldTable>;
  export type SafetyHoldUpdate = Updateable<SafetyHoldTable>;

  export interface SafetyIncidentTable {
    created_at: Generated<Timestamp>;
    details: Generated<Json>;
    id: Generated<string>;
    incident_type: string;
    reporter_phone_hash: string | null;
    reporter_user_id: string | null;
    severity: number;
    status: Generated<"open" | "reviewing" | "resolved">;
    updated_at: Generated<Timestamp>;
    user_id: string | null;
  }

  export type SafetyIncident = Selectable<SafetyIncidentTable>;
  export type NewSafetyIncident = Insertable<SafetyIncidentTable>;
  export type SafetyIncidentUpdate = Updateable<SafetyIncidentTable>;

  export interface SafetyReportTable {
    created_at: Generated<Timestamp>;
    details: Generated<Json>;
    id: Generated<string>;
    report_type: ColumnType<string, string, never>;
    reported_user_id: ColumnType<string | null, string | null | undefined, never>;
    reporter_phone_hash: string | null;
    reporter_user_id: ColumnType<string | null, string | null | undefined, never>;
    status: Generated<"open" | "reviewing" | "resolved">;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type SafetyReport = Selectable<SafetyReportTable>;
  export type NewSafetyReport = Insertable<SafetyReportTable>;
  export type SafetyReportUpdate = Updateable<SafetyReportTable>;

  export interface SmsMessageTable {
    body_ciphertext: Buffer | null;
    body_iv: Buffer | null;
    body_tag: Buffer | null;
    correlation_id: string | null;
    created_at: Generated<Timestamp>;
    direction: "in" | "out";
    from_e164: string;
    id: Generated<string>;
    key_version: Generated<number>;
    last_status_at: Timestamp | null;
    media_count: Generated<number>;
    status: string | null;
    to_e164: string;
    twilio_message_sid: string;
    updated_at: Generated<Timestamp>;
    user_id: string | null;
  }

  export type SmsMessage = Selectable<SmsMessageTable>;
  export type NewSmsMessage = Insertable<SmsMessageTable>;
  export type SmsMessageUpdate = Updateable<SmsMessageTable>;

  export interface SmsOutboundJobTable {
    attempts: Generated<number>;
    /**
     * The time from which a worker may claim the job: after the back-off, or after the lease of a worker that has not answered.
     */
    available_at: Generated<Timestamp>;
    body_ciphertext: Buffer | null;
    body_iv: Buffer | null;
    body_tag: Buffer | null;
    correlation_id: string | null;
    created_at: Generated<Timestamp>;
    /**
     * The time after which the message is no longer sent. If it is NULL, the column purpose determines when a sign-in code, an invitation or a reminder is outdated.
     */
    expires_at: Timestamp | null;
    id: Generated<string>;
    idempotency_key: string;
    key_version: Generated<number>;
    last_error: string | null;
    purpose: string;
    status: Generated<"pending" | "sent" | "failed">;
    to_e164: string;
    twilio_message_sid: string | null;
    updated_at: Generated<Timestamp>;
    user_id: string | null;
  }

  export type SmsOutboundJob = Selectable<SmsOutboundJobTable>;
  export type NewSmsOutboundJob = Insertable<SmsOutboundJobTable>;
  export type SmsOutboundJobUpdate = Updateable<SmsOutboundJobTable>;

  export interface StripeCustomerTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    stripe_customer_id: string;
    updated_at: Generated<Timestamp>;
    user_id: string;
  }

  export type StripeCustomer = Selectable<StripeCustomerTable>;
  export type NewStripeCustomer = Insertable<StripeCustomerTable>;
  export type StripeCustomerUpdate = Updateable<StripeCustomerTable>;

  export interface StripeEventTable {
    event_type: string;
    id: Generated<string>;
    payload: Json;
    processed_at: Timestamp | null;
    processing_error: string | null;
    received_at: Generated<Timestamp>;
    stripe_event_id: string;
  }

  export type StripeEvent = Selectable<StripeEventTable>;
  export type NewStripeEvent = Insertable<StripeEventTable>;
  export type StripeEventUpdate = Updateable<StripeEventTable>;

  export interface SubscriptionTable {
    /**
     * The time at which Stripe will cancel the subscription, in this period or a later one.
     */
    cancel_at: Timestamp | null;
    /**
     * True if the subscription will not renew, because Stripe has set this flag or because cancel_at is within the current period.
     */
    cancel_at_period_end: Generated<boolean>;
    created_at: Generated<Timestamp>;
    current_period_end: Timestamp | null;
    grace_until: Timestamp | null;
    id: Generated<string>;
    last_stripe_event_id: string | null;
    state: Generated<SubscriptionState>;
    stripe_subscription_id: string | null;
    updated_at: Generated<Timestamp>;
    user_id: string;
  }

  export type Subscription = Selectable<SubscriptionTable>;
  export type NewSubscription = Insertable<SubscriptionTable>;
  export type SubscriptionUpdate = Updateable<SubscriptionTable>;

  export interface UserBlockTable {
    blocked_user_id: ColumnType<string, string, never>;
    blocker_user_id: ColumnType<string, string | undefined, never>;
    created_at: Generated<Timestamp>;
    id: Generated<string>;
  }

  export type UserBlock = Selectable<UserBlockTable>;
  export type NewUserBlock = Insertable<UserBlockTable>;
  export type UserBlockUpdate = Updateable<UserBlockTable>;

  export interface UserTable {
    age_consent: boolean;
    birthday: Timestamp;
    created_at: Generated<Timestamp>;
    /**
     * The time of a soft deletion. Setting it removes the user from upcoming LinkUps. While it is set, the user reads nothing and gets no invites or messages. To erase the user's data, call delete_user.
     */
    deleted_at: Timestamp | null;
    /**
     * Stored in lower case. The type is citext if the database had that extension at the installation, and otherwise text.
     */
    email: string | null;
    first_name: string;
    id: Generated<string>;
    last_name: string;
    phone_e164: string;
    /**
     * The result of phone_hash(e164, pepper), which identifies the number in logs and safety records. The pepper is the application's secret, and is not stored in the database.
     */
    phone_hash: string;
    privacy_consent: boolean;
    region_id: string | null;
    sms_consent: boolean;
    state: Generated<UserState>;
    suspended_at: Timestamp | null;
    terms_consent: boolean;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type User = Selectable<UserTable>;
  export type NewUser = Insertable<UserTable>;
  export type UserUpdate = Updateable<UserTable>;

  export interface UserStrikeTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    points: number;
    reason: string | null;
    strike_type: string;
    user_id: string;
    window_end: Timestamp;
    window_start: Timestamp;
  }

  export type UserStrike = Selectable<UserStrikeTable>;
  export type NewUserStrike = Insertable<UserStrikeTable>;
  export type UserStrikeUpdate = Updateable<UserStrikeTable>;

  export interface Database {
    activity_catalogue: ActivityCatalogueTable;
    additional_stripe_customers: AdditionalStripeCustomerTable;
    admin_audit_log: AdminAuditLogTable;
    admin_users: AdminUserTable;
    auth_user_map: AuthUserMapTable;
    contact_exchange_choices: ContactExchangeChoiceTable;
    contact_exchanges: ContactExchangeTable;
    conversation_sessions: ConversationSessionTable;
    domain_events: DomainEventTable;
    entitlements: EntitlementTable;
    linkup_invite_explanations: LinkupInviteExplanationTable;
    linkup_invites: LinkupInviteTable;
    linkup_outcomes: LinkupOutcomeTable;
    linkup_participants: LinkupParticipantTable;
    linkup_reminders: LinkupReminderTable;
    linkups: LinkupTable;
    magic_links: MagicLinkTable;
    message_events: MessageEventTable;
    met_people: MetPersonTable;
    my_contacts: MyContactTable;
    my_group: MyGroupTable;
    otp_sessions: OtpSessionTable;
    profile_events: ProfileEventTable;
    profiles: ProfileTable;
    quota_usage: QuotaUsageTable;
    region_memberships: RegionMembershipTable;
    regions: RegionTable;
    safety_holds: SafetyHoldTable;
    safety_incidents: SafetyIncidentTable;
    safety_reports: SafetyReportTable;
    sms_messages: SmsMessageTable;
    sms_outbound_jobs: SmsOutboundJobTable;
    stripe_customers: StripeCustomerTable;
    stripe_events: StripeEventTable;
    subscriptions: SubscriptionTable;
    user_blocks: UserBlockTable;
    user_strikes: UserStrikeTable;
    users: UserTable;
  }
}

export namespace spaces {
  export interface ActiveSanctionTable {
    expires_at: Timestamp | null;
    id: string | null;
    profile_id: string | null;
    space_id: string | null;
    target_id: string | null;
    target_type: string | null;
    type: string | null;
  }

  export type ActiveSanction = Selectable<ActiveSanctionTable>;
  export type NewActiveSanction = Insertable<ActiveSanctionTable>;
  export type ActiveSanctionUpdate = Updateable<ActiveSanctionTable>;

  export interface AnswerTable {
    /**
     * The reputation points that the author received when the answer was accepted, stored so that the award can be reversed. NULL if none have been awarded yet.
     */
    accepted_points: number | null;
    /**
     * The author; NULL after the account is deleted.
     */
    author_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * Not blank, at most 100,000 characters.
     */
    body: string;
    /**
     * Published comments on the answer, maintained by a counter.
     */
    comment_count: ColumnType<number, never, never>;
    created_at: Generated<Timestamp>;
    /**
     * The time at which the author deleted it. restore_content can undo that for a day.
     */
    deleted_at: Timestamp | null;
    /**
     * The time at which a quarantine or removal ends; NULL if it has no end. Maintained from the table sanctions.
     */
    hidden_until: Timestamp | null;
    id: Generated<string>;
    /**
     * True if it is its question's accepted_answer_id; maintained by a trigger.
     */
    is_accepted: Generated<boolean>;
    question_id: ColumnType<string, string, never>;
    /**
     * Up-votes minus down-votes, maintained by a counter.
     */
    score: ColumnType<number, never, never>;
    space_id: ColumnType<string, string, never>;
    /**
     * One of published, held, quarantined, removed and deleted. Only the author and moderators see a held, quarantined or removed answer, and only moderators see a deleted one. Changed by functions.
     */
    state: Generated<"published" | "held" | "quarantined" | "removed" | "deleted">;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type Answer = Selectable<AnswerTable>;
  export type NewAnswer = Insertable<AnswerTable>;
  export type AnswerUpdate = Updateable<AnswerTable>;

  export interface AssignmentTable {
    created_at: Generated<Timestamp>;
    description: Generated<string>;
    /**
     * Later submissions are marked late; NULL: none are.
     */
    due_at: Timestamp | null;
    id: Generated<string>;
    rubric: Generated<Json>;
    title: string;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    workshop_id: ColumnType<string, string, never>;
  }

  export type Assignment = Selectable<AssignmentTable>;
  export type NewAssignment = Insertable<AssignmentTable>;
  export type AssignmentUpdate = Updateable<AssignmentTable>;

  export interface AssignmentSubmissionTable {
    assignment_id: ColumnType<string, string, never>;
    feedback: string | null;
    /**
     * Percent; given by grade_submission.
     */
    grade: Numeric | null;
    id: Generated<string>;
    /**
     * True if it came after due_at; set by the database.
     */
    is_late: Generated<boolean>;
    /**
     * The participant. It is set to NULL 24 months after the submission, together with the link and the feedback.
     */
    profile_id: ColumnType<string | null, string | null | undefined, never>;
    reviewed_at: Timestamp | null;
    status: Generated<"submitted" | "graded">;
    submission_url: string | null;
    submitted_at: Generated<Timestamp>;
  }

  export type AssignmentSubmission = Selectable<AssignmentSubmissionTable>;
  export type NewAssignmentSubmission = Insertable<AssignmentSubmissionTable>;
  export type AssignmentSubmissionUpdate = Updateable<AssignmentSubmissionTable>;

  export interface AuditLogTable {
    /**
     * insert, update, delete or truncate, by triggers; another word, such as read or export, by log_staff_action.
     */
    action: string;
    /**
     * The person who acted; NULL if nobody was signed in, and after the person is erased.
     */
    actor_id: string | null;
    /**
     * The actor's role: staff, owner, moderator or member, or authenticated for any other signed-in person. If nobody was signed in, it is the database role.
     */
    actor_role: string;
    created_at: Generated<Timestamp>;
    /**
     * The id of the changed row, or of the person, post or tag that it belongs to; NULL after that person is erased.
     */
    entity_id: string | null;
    entity_type: string;
    id: Generated<string>;
    /**
     * The change, as {"old": …, "new": …}. An update has the changed columns, and an insert or delete has the whole row. Times are in UTC. An entry answer_text also has answer_id and edited_author_id. NULL once the person in entity_id, or the author of an edited answer, is erased.
     */
    metadata: Json | null;
    /**
     * The space that it concerns, also once it is deleted; NULL: the whole site.
     */
    space_id: string | null;
  }

  export type AuditLog = Selectable<AuditLogTable>;
  export type NewAuditLog = Insertable<AuditLogTable>;
  export type AuditLogUpdate = Updateable<AuditLogTable>;

  export interface AutomodRuleTable {
    /**
     * The parameters of the rule_type, as a JSON object. Every type also accepts "action" (refuse or hold), "message" (the explanation) and "content" (a list of post, answer and comment). Other keys are stored and ignored.
     */
    config: Generated<Json>;
    created_at: Generated<Timestamp>;
    enabled: Generated<boolean>;
    id: Generated<string>;
    /**
     * The kind of rule, whose parameters are in config. rate_limit applies to an author who has already written "count" texts within "seconds", first_post to one with fewer than "count" published texts, and trust_score to one whose reputation is below "minimum". banned_domain applies to a text that mentions one of "domains".
     */
    rule_type: "rate_limit" | "first_post" | "banned_domain" | "trust_score";
    space_id: ColumnType<string, string, never>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type AutomodRule = Selectable<AutomodRuleTable>;
  export type NewAutomodRule = Insertable<AutomodRuleTable>;
  export type AutomodRuleUpdate = Updateable<AutomodRuleTable>;

  export interface BlockTable {
    blocked_id: ColumnType<string, string, never>;
    blocker_id: ColumnType<string, string | undefined, never>;
    created_at: Generated<Timestamp>;
  }

  export type Block = Selectable<BlockTable>;
  export type NewBlock = Insertable<BlockTable>;
  export type BlockUpdate = Updateable<BlockTable>;

  export interface BountyTable {
    amount: ColumnType<string, string, never>;
    closed_at: Timestamp | null;
    created_at: Generated<Timestamp>;
    currency: ColumnType<string, string, never>;
    /**
     * The amount that is held during a dispute, maintained from bounty_transactions.
     */
    dispute_balance: Generated<Numeric>;
    dispute_status: Generated<string>;
    /**
     * The amount in escrow, maintained from bounty_transactions.
     */
    escrow_balance: Generated<Numeric>;
    expires_at: ColumnType<Date, Date, never>;
    id: Generated<string>;
    /**
     * The person who received it; NULL after the account is deleted.
     */
    recipient_id: string | null;
    /**
     * The target's space, set by a trigger; no foreign key, so that it outlives the space.
     */
    space_id: string | null;
    /**
     * The person who offers the bounty; NULL after the account is deleted.
     */
    sponsor_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * The type of the bounty's latest row in bounty_transactions. It is pending before the first transaction, and cancelled if the bounty was withdrawn before it was funded.
     */
    status: Generated<"pending" | "cancelled" | "funded" | "disputed" | "released" | "refunded">;
    target_id: ColumnType<string, string, never>;
    target_type: "question" | "post" | "event" | "workshop";
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type Bounty = Selectable<BountyTable>;
  export type NewBounty = Insertable<BountyTable>;
  export type BountyUpdate = Updateable<BountyTable>;

  export interface BountyTransactionTable {
    amount: Numeric;
    bounty_id: string;
    currency: string;
    from_account: string;
    id: Generated<string>;
    /**
     * The number of the transaction within its bounty, from 1, without gaps; set by a trigger.
     */
    number: number;
    processed_at: Generated<Timestamp>;
    reason: string | null;
    /**
     * The recipient. No foreign key, so that the record outlives the account.
     */
    recipient_id: string | null;
    /**
     * A unique key that prevents duplicate transactions. For funding, it is the provider's id of the payment. The module's functions generate it for later transactions.
     */
    reference: string;
    to_account: string;
    transaction_type: string;
  }

  export type BountyTransaction = Selectable<BountyTransactionTable>;
  export type NewBountyTransaction = Insertable<BountyTransactionTable>;
  export type BountyTransactionUpdate = Updateable<BountyTransactionTable>;

  export interface CommentTable {
    /**
     * The answer that is commented on; NULL for a comment on the post itself. A reply inherits the value from its parent.
     */
    answer_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * The author; NULL after the account is deleted.
     */
    author_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * Not blank, at most 10,000 characters; <@id> mentions a person.
     */
    body: string;
    created_at: Generated<Timestamp>;
    /**
     * The time at which the author deleted it. restore_content can undo that for a day.
     */
    deleted_at: Timestamp | null;
    /**
     * The time at which a quarantine or removal ends; NULL if it has no end. Maintained from the table sanctions.
     */
    hidden_until: Timestamp | null;
    id: Generated<string>;
    /**
     * The people that body mentions and that may read the space, at most 50; set by the database.
     */
    mentions: Generated<string[]>;
    /**
     * The comment to which this one replies; NULL for a top-level comment.
     */
    parent_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * The ids of the comment's ancestors, followed by its own. Sorting by it puts each reply below its parent, and siblings in the order of their ids. Use comment_thread to order them by time. Set by the database.
     */
    path: ColumnType<string, never, never>;
    post_id: ColumnType<string, string, never>;
    space_id: ColumnType<string, string, never>;
    /**
     * One of published, held, quarantined, removed and deleted. Only the author and moderators see a held, quarantined or removed comment, and only moderators see a deleted one. comment_thread shows a placeholder for a hidden comment with visible replies. Changed by functions.
     */
    state: Generated<"published" | "held" | "quarantined" | "removed" | "deleted">;
    /**
     * The comment that began the thread; set by the database.
     */
    thread_root_id: ColumnType<string, never, never>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type Comment = Selectable<CommentTable>;
  export type NewComment = Insertable<CommentTable>;
  export type CommentUpdate = Updateable<CommentTable>;

  export interface DirectMessageMessageTable {
    attachments: Generated<Json>;
    /**
     * At most 10,000 characters; blank only with an attachment.
     */
    body: Generated<string>;
    created_at: Generated<Timestamp>;
    deleted_at: Timestamp | null;
    id: Generated<string>;
    /**
     * The time at which the recipient read it.
     */
    read_at: Timestamp | null;
    /**
     * The sender. It is NULL in a deleted message whose sender's account has also been deleted.
     */
    sender_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * Either sent or deleted. A deleted message is removed permanently 12 months after deleted_at.
     */
    status: Generated<string>;
    thread_id: ColumnType<string, string, never>;
  }

  export type DirectMessageMessage = Selectable<DirectMessageMessageTable>;
  export type NewDirectMessageMessage = Insertable<DirectMessageMessageTable>;
  export type DirectMessageMessageUpdate = Updateable<DirectMessageMessageTable>;

  export interface DirectMessageTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    /**
     * The person who began the thread.
     */
    initiator_id: Generated<string | null>;
    last_message_at: Timestamp | null;
    recipient_id: string | null;
    /**
     * blocked while either person has blocked the other; then neither can write. Set by a trigger.
     */
    status: Generated<"open" | "blocked">;
  }

  export type DirectMessage = Selectable<DirectMessageTable>;
  export type NewDirectMessage = Insertable<DirectMessageTable>;
  export type DirectMessageUpdate = Updateable<DirectMessageTable>;

  export interface DonationTable {
    amount: ColumnType<string, string, never>;
    /**
     * The time from which another worker may claim the donation of a pledge, if the first has not answered.
     */
    available_at: Timestamp | null;
    /**
     * The amount that the donor pays, with the fee if donor_covers_fees. In a refund: the amount that the donor gets back.
     */
    charged_amount: ColumnType<string, never, never>;
    created_at: Generated<Timestamp>;
    currency: ColumnType<string, string, never>;
    donor_covers_fees: ColumnType<boolean, boolean | undefined, never>;
    /**
     * The payment provider's id of the charge or the refund.
     */
    external_id: string | null;
    failure: string | null;
    /**
     * The fee of the payment provider; see donation_fee. In a refund: the fee for the refund or the chargeback.
     */
    fee_amount: Generated<Numeric>;
    /**
     * The time at which a worker first got provider_key, or submitted the payment.
     */
    first_sent_at: ColumnType<Date | null, never, never>;
    id: Generated<string>;
    idempotency_key: string | null;
    is_recurring: Generated<boolean>;
    period_start: Timestamp | null;
    pledge_id: string | null;
    /**
     * The donor; NULL after the account is deleted.
     */
    profile_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * The idempotency key to send to the provider. It changes only after a failure that is reported as definite.
     */
    provider_key: ColumnType<string | null, never, never>;
    receipt_url: string | null;
    /**
     * The amount that the target gets: charged_amount without the fee. In a refund: the amount that the target gives back, with the fee.
     */
    received_amount: ColumnType<string, never, never>;
    refund_of: string | null;
    /**
     * The part of charged_amount that pending and completed refunds give back; maintained by a trigger.
     */
    refunded_amount: ColumnType<string, never, never>;
    /**
     * The number of times that the provider has changed a result after it was recorded, such as from failed to successful.
     */
    revision: ColumnType<number, never, never>;
    /**
     * The time at which it was completed or failed; set by a trigger.
     */
    settled_at: Timestamp | null;
    /**
     * The target's space, set by a trigger; no foreign key, so that it outlives the space.
     */
    space_id: string | null;
    status: Generated<"pending" | "completed" | "failed">;
    target_id: ColumnType<string, string, never>;
    target_type: "space" | "profile" | "post" | "event" | "workshop";
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type Donation = Selectable<DonationTable>;
  export type NewDonation = Insertable<DonationTable>;
  export type DonationUpdate = Updateable<DonationTable>;

  export interface EventAccessTable {
    event_id: ColumnType<string, string, never>;
    meeting_link: string | null;
    recording_url: string | null;
  }

  export type EventAccess = Selectable<EventAccessTable>;
  export type NewEventAccess = Insertable<EventAccessTable>;
  export type EventAccessUpdate = Updateable<EventAccessTable>;

  export interface EventCouponTable {
    /**
     * The code that a buyer enters. It is case-insensitive.
     */
    code: ColumnType<string, string, never>;
    created_at: Generated<Timestamp>;
    discount_type: "percent" | "amount";
    /**
     * Percent of the price, or an amount in the currency of the event.
     */
    discount_value: ColumnType<string, string, never>;
    event_id: ColumnType<string, string, never>;
    expires_at: Timestamp | null;
    id: Generated<string>;
    max_redemptions: number | null;
    /**
     * The number of unpaid and booked tickets that use the coupon, maintained by a counter. It cannot exceed max_redemptions. Cancelled tickets do not count.
     */
    redemptions: ColumnType<number, never, never>;
  }

  export type EventCoupon = Selectable<EventCouponTable>;
  export type NewEventCoupon = Insertable<EventCouponTable>;
  export type EventCouponUpdate = Updateable<EventCouponTable>;

  export interface EventTable {
    accessibility_notes: string | null;
    /**
     * The number of places; NULL means no limit. Lowering it revokes the newest offers to people on the waitlist. It cannot be lower than the number of booked and unpaid tickets.
     */
    capacity: number | null;
    created_at: Generated<Timestamp>;
    currency: string | null;
    description: Generated<string>;
    end_at: Timestamp;
    id: Generated<string>;
    location: string | null;
    /**
     * The link to the online meeting. A trigger moves the value to event_access, which moderators and holders of a booked ticket read. Writing NULL keeps the stored link.
     */
    meeting_link: string | null;
    /**
     * The number of tickets that are booked or reserved, maintained by the counter engine. The trigger events_keep_capacity prevents overbooking.
     */
    places_taken: ColumnType<number, never, never>;
    price: Generated<Numeric>;
    /**
     * The link to the recording. Like meeting_link, it is moved to event_access.
     */
    recording_url: string | null;
    space_id: ColumnType<string, string, never>;
    start_at: Timestamp;
    status: Generated<"draft" | "published" | "completed" | "cancelled">;
    /**
     * The zone that its times are shown in, by its IANA name: Europe/Berlin, UTC.
     */
    timezone: Generated<string>;
    title: string;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    venue: string | null;
  }

  export type Event = Selectable<EventTable>;
  export type NewEvent = Insertable<EventTable>;
  export type EventUpdate = Updateable<EventTable>;

  export interface EventTicketTable {
    /**
     * Set by check_in, or by a moderator for people who did not check in.
     */
    attended: Generated<boolean>;
    checked_in_at: Timestamp | null;
    coupon_id: string | null;
    created_at: Generated<Timestamp>;
    currency: string | null;
    /**
     * The end of the event, set by the database. Attendance is kept for 24 months from then.
     */
    event_end_at: Timestamp;
    event_id: string;
    id: Generated<string>;
    /**
     * The payment provider's id of the payment.
     */
    payment_id: string | null;
    /**
     * The price after the coupon. The application charges it and calls report_ticket_payment.
     */
    price: Numeric;
    /**
     * NULL once the person is deleted, or 24 months after the event.
     */
    profile_id: string | null;
    /**
     * The ticket's secret code, with 244 random bits. check_in admits its holder once.
     */
    qr_code: Generated<string | null>;
    /**
     * The time at which its holder was reminded of the event.
     */
    reminded_at: Timestamp | null;
    reserved_until: Timestamp | null;
    /**
     * unpaid: held for its holder until reserved_until; booked: free or paid; reserved: kept for the next of the waitlist until reserved_until; cancelled.
     */
    status: Generated<"reserved" | "unpaid" | "booked" | "cancelled">;
    /**
     * The name of the booked ticket type, or a text of the moderators.
     */
    ticket_type: Generated<string>;
    ticket_type_id: string | null;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type EventTicket = Selectable<EventTicketTable>;
  export type NewEventTicket = Insertable<EventTicketTable>;
  export type EventTicketUpdate = Updateable<EventTicketTable>;

  export interface EventTicketTypeTable {
    /**
     * The number of tickets of this type; NULL: limited by the event's capacity only.
     */
    capacity: number | null;
    created_at: Generated<Timestamp>;
    description: Generated<string>;
    event_id: ColumnType<string, string, never>;
    id: Generated<string>;
    name: string;
    /**
     * The number of tickets of this type that are held or booked, maintained by a counter. It cannot exceed capacity.
     */
    places_taken: ColumnType<number, never, never>;
    /**
     * In the currency of the event.
     */
    price: Generated<Numeric>;
  }

  export type EventTicketType = Selectable<EventTicketTypeTable>;
  export type NewEventTicketType = Insertable<EventTicketTypeTable>;
  export type EventTicketTypeUpdate = Updateable<EventTicketTypeTable>;

  export interface EventWaitlistTable {
    created_at: Generated<Timestamp>;
    event_id: string;
    id: Generated<string>;
    /**
     * The time at which the person was offered a place.
     */
    notified_at: Timestamp | null;
    profile_id: string;
    status: Generated<"waiting" | "offered" | "accepted" | "expired" | "left" | "closed">;
  }

  export type EventWaitlist = Selectable<EventWaitlistTable>;
  export type NewEventWaitlist = Insertable<EventWaitlistTable>;
  export type EventWaitlistUpdate = Updateable<EventWaitlistTable>;

  export interface FeatureFlagAuditTable {
    /**
     * The person who changed the flag; NULL if nobody was signed in.
     */
    actor_id: string | null;
    /**
     * added, changed, removed, or a word of the application's.
     */
    change_type: string;
    created_at: Generated<Timestamp>;
    flag_key: string;
    id: Generated<string>;
    /**
     * The value before and after: {"from": …, "to": …}.
     */
    payload: Json;
    space_id: string | null;
  }

  export type FeatureFlagAudit = Selectable<FeatureFlagAuditTable>;
  export type NewFeatureFlagAudit = Insertable<FeatureFlagAuditTable>;
  export type FeatureFlagAuditUpdate = Updateable<FeatureFlagAuditTable>;

  export interface FollowTable {
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    /**
     * The followed post, whose new answers and comments are then reported; NULL if a space or a tag is followed.
     */
    post_id: ColumnType<string | null, string | null | undefined, never>;
    profile_id: ColumnType<string, string | undefined, never>;
    /**
     * The last visit. Newer texts are unread. See mark_seen.
     */
    seen_at: Generated<Timestamp>;
    /**
     * The followed space, or the space of the followed tag or post. For a tag or a post, the database sets it.
     */
    space_id: ColumnType<string, string, never>;
    tag_id: ColumnType<string | null, string | null | undefined, never>;
  }

  export type Follow = Selectable<FollowTable>;
  export type NewFollow = Insertable<FollowTable>;
  export type FollowUpdate = Updateable<FollowTable>;

  export interface KeyRotationTable {
    /**
     * The time at which the last row under an older key was encrypted again.
     */
    finished_at: Timestamp | null;
    key_version: number;
    /**
     * The id after which the next chunk begins; NULL: at the beginning.
     */
    resume_token: string | null;
    /**
     * The number of rows that were encrypted again.
     */
    rows: Generated<Int8>;
    started_at: Generated<Timestamp>;
    table_name: "payment_methods" | "payout_accounts";
    updated_at: Generated<Timestamp>;
  }

  export type KeyRotation = Selectable<KeyRotationTable>;
  export type NewKeyRotation = Insertable<KeyRotationTable>;
  export type KeyRotationUpdate = Updateable<KeyRotationTable>;

  export interface MaterialTable {
    created_at: Generated<Timestamp>;
    description: Generated<string>;
    id: Generated<string>;
    /**
     * The id of the space, workshop, session, assignment or event that it belongs to and is deleted with.
     */
    owner_id: ColumnType<string, string, never>;
    owner_type: "space" | "workshop" | "session" | "assignment" | "event";
    /**
     * The space of the object that it belongs to; set by the database.
     */
    space_id: ColumnType<string, never, never>;
    /**
     * A path in the file store, or an address; the database does not look into it.
     */
    storage_path: string;
    title: string;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    visibility: Generated<"public" | "members" | "enrolled">;
    /**
     * The workshop of the object that it belongs to, if any; set by the database.
     */
    workshop_id: ColumnType<string | null, never, never>;
  }

  export type Material = Selectable<MaterialTable>;
  export type NewMaterial = Insertable<MaterialTable>;
  export type MaterialUpdate = Updateable<MaterialTable>;

  export interface NotificationPreferenceTable {
    channel: ColumnType<string, string, never>;
    /**
     * The type of the notifications, such as comment.reply.
     */
    content_type: ColumnType<string, string, never>;
    id: Generated<string>;
    preference: "on" | "off";
    profile_id: ColumnType<string, string | undefined, never>;
    /**
     * The space to which the preference applies; NULL means all spaces.
     */
    space_id: ColumnType<string | null, string | null | undefined, never>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type NotificationPreference = Selectable<NotificationPreferenceTable>;
  export type NewNotificationPreference = Insertable<NotificationPreferenceTable>;
  export type NotificationPreferenceUpdate = Updateable<NotificationPreferenceTable>;

  export interface NotificationTable {
    /**
     * in_app, email or push. The server inserts and sends the rows of any other channel itself.
     */
    channel: Generated<string>;
    created_at: Generated<Timestamp>;
    /**
     * One of pending, delivered and failed. Your worker sets it for email and push. It has no meaning for the channel in_app.
     */
    delivery_status: Generated<"pending" | "delivered" | "failed">;
    /**
     * The time at which it was included in a digest.
     */
    digested_at: Timestamp | null;
    id: Generated<string>;
    /**
     * The ids of the rows that the notification is about. Their content is not copied, so a person who loses access cannot read it here.
     */
    payload: Generated<Json>;
    profile_id: string;
    read_at: Timestamp | null;
    space_id: string | null;
    type: string;
  }

  export type Notification = Selectable<NotificationTable>;
  export type NewNotification = Insertable<NotificationTable>;
  export type NotificationUpdate = Updateable<NotificationTable>;

  export interface OwnMembershipTable {
    role: string | null;
    space_id: string | null;
  }

  export type OwnMembership = Selectable<OwnMembershipTable>;
  export type NewOwnMembership = Insertable<OwnMembershipTable>;
  export type OwnMembershipUpdate = Updateable<OwnMembershipTable>;

  export interface PaymentMethodTable {
    created_at: Generated<Timestamp>;
    /**
     * The time at which pii_ciphertext was written; maintained by a trigger.
     */
    encrypted_at: Timestamp | null;
    expires_at: Timestamp | null;
    /**
     * The provider's token.
     */
    external_id: string;
    id: Generated<string>;
    key_version: Generated<number>;
    /**
     * The last four digits of a card, or the last four digits and capital letters of an IBAN.
     */
    last4: string | null;
    /**
     * Personal data, encrypted by the application under key_version, with pii_iv and pii_tag.
     */
    pii_ciphertext: Buffer | null;
    pii_iv: Buffer | null;
    pii_tag: Buffer | null;
    profile_id: Generated<string>;
    provider: string;
    status: Generated<"active" | "expired" | "removed">;
    updated_at: Generated<Timestamp>;
  }

  export type PaymentMethod = Selectable<PaymentMethodTable>;
  export type NewPaymentMethod = Insertable<PaymentMethodTable>;
  export type PaymentMethodUpdate = Updateable<PaymentMethodTable>;

  export interface PayoutAccountCheckTable {
    kyc_metadata: Json;
    payout_account_id: string;
  }

  export type PayoutAccountCheck = Selectable<PayoutAccountCheckTable>;
  export type NewPayoutAccountCheck = Insertable<PayoutAccountCheckTable>;
  export type PayoutAccountCheckUpdate = Updateable<PayoutAccountCheckTable>;

  export interface PayoutAccountTable {
    created_at: Generated<Timestamp>;
    /**
     * The time at which pii_ciphertext was written; maintained by a trigger.
     */
    encrypted_at: Timestamp | null;
    external_account_id: string;
    id: Generated<string>;
    key_version: Generated<number>;
    /**
     * The provider's result of the identity check. Write it here; a trigger moves it to payout_account_checks, for the service. NULL keeps the old value.
     */
    kyc_metadata: Json | null;
    kyc_status: Generated<"pending" | "verified" | "rejected">;
    /**
     * Personal data, encrypted by the application under key_version, with pii_iv and pii_tag.
     */
    pii_ciphertext: Buffer | null;
    pii_iv: Buffer | null;
    pii_tag: Buffer | null;
    /**
     * The person who is paid; NULL after the account in auth.users is deleted, which closes this account and erases its personal data.
     */
    profile_id: string | null;
    provider: string;
    status: Generated<"active" | "disabled" | "closed">;
    updated_at: Generated<Timestamp>;
  }

  export type PayoutAccount = Selectable<PayoutAccountTable>;
  export type NewPayoutAccount = Insertable<PayoutAccountTable>;
  export type PayoutAccountUpdate = Updateable<PayoutAccountTable>;

  export interface PayoutJobTable {
    amount: Numeric;
    /**
     * The number of times that the job has been claimed. It is never reset, so it identifies the latest claim.
     */
    attempts: Generated<number>;
    /**
     * The time from which a worker may claim the job again: after the back-off, or after the lease of a worker that has not answered.
     */
    available_at: Generated<Timestamp>;
    created_at: Generated<Timestamp>;
    currency: string;
    /**
     * The value of attempts at the last call of retry_payout_job. Only later attempts count towards the limit.
     */
    earlier_attempts: Generated<number>;
    /**
     * The payment provider's id of the payment. After a failure it stays until the next claim.
     */
    external_id: string | null;
    /**
     * The time at which a worker first got provider_key, or submitted the payment.
     */
    first_sent_at: ColumnType<Date | null, never, never>;
    id: Generated<string>;
    idempotency_key: Generated<string>;
    last_error: string | null;
    payout_account_id: string;
    processed_at: Timestamp | null;
    /**
     * The idempotency key to send to the provider. It changes only after a failure that is reported as definite.
     */
    provider_key: ColumnType<string | null, never, never>;
    /**
     * The number of times that the provider has changed a result after it was recorded, such as from failed to successful.
     */
    revision: ColumnType<number, never, never>;
    scheduled_for: Generated<Timestamp>;
    /**
     * One of: queued; processing, while a worker or the provider handles the job; paid; dead, if it failed too often or the money was returned. retry_payout_job queues a dead job again.
     */
    status: Generated<"queued" | "processing" | "paid" | "dead">;
    updated_at: Generated<Timestamp>;
  }

  export type PayoutJob = Selectable<PayoutJobTable>;
  export type NewPayoutJob = Insertable<PayoutJobTable>;
  export type PayoutJobUpdate = Updateable<PayoutJobTable>;

  export interface PledgeTable {
    amount: ColumnType<string, string, never>;
    cancelled_at: Timestamp | null;
    created_at: Generated<Timestamp>;
    currency: ColumnType<string, string, never>;
    donor_covers_fees: ColumnType<boolean, boolean | undefined, never>;
    id: Generated<string>;
    interval: "week" | "month" | "quarter" | "year";
    /**
     * The beginning of that period, set by a trigger; NULL if nothing will be charged.
     */
    next_charge_at: Timestamp | null;
    /**
     * The reason for which the last claim did not charge the pledge: amount (a trillion or more), payment_method, payer, target, or target_gone, which cancels it. NULL after a charge.
     */
    obstacle: ColumnType<string | null, never, never>;
    payment_method_id: string | null;
    /**
     * The number of the next period to be charged.
     */
    period: Generated<number>;
    /**
     * The person who pledged; NULL after the account is deleted, which also cancels the pledge.
     */
    profile_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * The target's space, set by a trigger; no foreign key, so that it outlives the space.
     */
    space_id: string | null;
    /**
     * The beginning of period 0. Later periods begin on the same day of the month.
     */
    starts_at: ColumnType<Date, Date | undefined, never>;
    status: Generated<"active" | "paused" | "cancelled">;
    target_id: ColumnType<string, string, never>;
    target_type: "space" | "profile" | "post" | "event" | "workshop";
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type Pledge = Selectable<PledgeTable>;
  export type NewPledge = Insertable<PledgeTable>;
  export type PledgeUpdate = Updateable<PledgeTable>;

  export interface PostTable {
    /**
     * The author; NULL after the account is deleted.
     */
    author_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * The text, at most 100,000 characters.
     */
    body: Generated<string>;
    /**
     * Published comments on the post itself, maintained by a counter.
     */
    comment_count: ColumnType<number, never, never>;
    /**
     * Structured content for your editor, as any JSON. If the post uses a template, each section is a key.
     */
    content: Generated<Json>;
    created_at: Generated<Timestamp>;
    /**
     * The time at which the author deleted it. restore_content can undo that for a day.
     */
    deleted_at: Timestamp | null;
    /**
     * The time at which a quarantine or removal ends; NULL if it has no end. Maintained from the table sanctions.
     */
    hidden_until: Timestamp | null;
    id: Generated<string>;
    /**
     * The time from which only moderators can answer and comment; see lock_thread.
     */
    locked_at: Timestamp | null;
    /**
     * The time at which it was pinned above the other posts of its space; see pin_post.
     */
    pinned_at: Timestamp | null;
    /**
     * post, question, or a word of the application's, such as article. Only a question takes answers.
     */
    post_type: ColumnType<string, string | undefined, never>;
    /**
     * Up-votes minus down-votes, maintained by a counter.
     */
    score: ColumnType<number, never, never>;
    space_id: ColumnType<string, string, never>;
    /**
     * One of published, held, quarantined, removed and deleted. Only the author and moderators see a held, quarantined or removed post, and only moderators see a deleted one. Changed by functions.
     */
    state: Generated<"published" | "held" | "quarantined" | "removed" | "deleted">;
    /**
     * The template that the post uses, or NULL. The column content must have the template's required sections.
     */
    template_id: string | null;
    title: string;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type Post = Selectable<PostTable>;
  export type NewPost = Insertable<PostTable>;
  export type PostUpdate = Updateable<PostTable>;

  export interface PostTagTable {
    /**
     * True while the post is published; maintained by triggers, for tags.post_count.
     */
    is_published: ColumnType<boolean, never, never>;
    post_id: ColumnType<string, string, never>;
    /**
     * The space of the post and the tag. It defaults to the post's space.
     */
    space_id: ColumnType<string, string, never>;
    /**
     * The tag, never a synonym: a trigger replaces a synonym by its tag.
     */
    tag_id: ColumnType<string, string, never>;
  }

  export type PostTag = Selectable<PostTagTable>;
  export type NewPostTag = Insertable<PostTagTable>;
  export type PostTagUpdate = Updateable<PostTagTable>;

  export interface PostTemplateTable {
    body: Generated<string>;
    /**
     * The form's fields, as JSON. The key "required" lists the sections that a post's content must have, as in {"required": ["steps"]}.
     */
    config: Generated<Json>;
    /**
     * The post_type of the posts that it is for.
     */
    content_type: Generated<string>;
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    space_id: ColumnType<string, string, never>;
    title: string;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type PostTemplate = Selectable<PostTemplateTable>;
  export type NewPostTemplate = Insertable<PostTemplateTable>;
  export type PostTemplateUpdate = Updateable<PostTemplateTable>;

  export interface PostVersionTable {
    /**
     * The value of posts.content in this version.
     */
    content: Json;
    created_at: Generated<Timestamp>;
    /**
     * The author of this version; NULL after the account is deleted, or if nobody was signed in.
     */
    created_by: string | null;
    id: Generated<string>;
    /**
     * The other columns: {"title": …, "body": …, "template_id": …}.
     */
    metadata: Json;
    post_id: string;
    /**
     * From 1. A version that the server has deleted leaves a gap.
     */
    version_number: number;
  }

  export type PostVersion = Selectable<PostVersionTable>;
  export type NewPostVersion = Insertable<PostVersionTable>;
  export type PostVersionUpdate = Updateable<PostVersionTable>;

  export interface PrivilegeThresholdTable {
    /**
     * One of vote_down, create_tag, edit (other people's posts), suggest_synonym (for a tag) and close (which includes reopening a question).
     */
    action: "vote_down" | "create_tag" | "edit" | "suggest_synonym" | "close";
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    /**
     * The reputation after decay that the action requires, in whole points.
     */
    required_points: number;
    space_id: ColumnType<string, string, never>;
  }

  export type PrivilegeThreshold = Selectable<PrivilegeThresholdTable>;
  export type NewPrivilegeThreshold = Insertable<PrivilegeThresholdTable>;
  export type PrivilegeThresholdUpdate = Updateable<PrivilegeThresholdTable>;

  export interface ProfileTable {
    /**
     * The public picture; the person's first use sets the one given at sign-up.
     */
    avatar_url: string | null;
    created_at: Generated<Timestamp | null>;
    /**
     * The public name; the person's first use sets the one given at sign-up.
     */
    display_name: string | null;
    /**
     * The user, as in auth.users.
     */
    id: string;
  }

  export type Profile = Selectable<ProfileTable>;
  export type NewProfile = Insertable<ProfileTable>;
  export type ProfileUpdate = Updateable<ProfileTable>;

  export interface QuestionTable {
    /**
     * One of its own answers; written by accept_answer and unaccept_answer.
     */
    accepted_answer_id: string | null;
    /**
     * Published answers, maintained by a counter.
     */
    answer_count: ColumnType<number, never, never>;
    /**
     * The amount in escrow for a good answer, in bounty_currency; written by the functions of bounties.
     */
    bounty_amount: Numeric | null;
    bounty_currency: string | null;
    bounty_expires_at: Timestamp | null;
    close_reason: string | null;
    /**
     * The time at which the question was closed to new answers; NULL while it is open. Written by close_question and reopen_question.
     */
    closed_at: Timestamp | null;
    closed_by: string | null;
    post_id: string;
    /**
     * Always question; with post_id it refers to a post of that type.
     */
    post_type: Generated<string>;
    space_id: string;
  }

  export type Question = Selectable<QuestionTable>;
  export type NewQuestion = Insertable<QuestionTable>;
  export type QuestionUpdate = Updateable<QuestionTable>;

  export interface QuotaUsageTable {
    quota: string;
    /**
     * 24 hours after the first counted row. The count then starts again.
     */
    resets_at: Timestamp;
    used: number;
    user_id: string;
  }

  export type QuotaUsage = Selectable<QuotaUsageTable>;
  export type NewQuotaUsage = Insertable<QuotaUsageTable>;
  export type QuotaUsageUpdate = Updateable<QuotaUsageTable>;

  export interface ReportCaseTable {
    claimed_by: string | null;
    first_reported_at: Timestamp | null;
    reasons: string[] | null;
    report_id: string | null;
    reported_id: string | null;
    reports: Int8 | null;
    space_id: string | null;
    target_id: string | null;
    target_type: string | null;
  }

  export type ReportCase = Selectable<ReportCaseTable>;
  export type NewReportCase = Insertable<ReportCaseTable>;
  export type ReportCaseUpdate = Updateable<ReportCaseTable>;

  export interface ReportedPaymentTable {
    /**
     * The price of the ticket or the amount of the bounty; NULL if the target was not there.
     */
    amount: Numeric | null;
    created_at: Generated<Timestamp>;
    currency: string | null;
    /**
     * The provider's ids of the partial refunds.
     */
    partial_refund_ids: Generated<string[]>;
    /**
     * The total of the partial refunds. It excludes the refund of the rest, which is due again if that refund fails.
     */
    partly_refunded: Generated<Numeric>;
    /**
     * The payment provider's id of the payment.
     */
    payment_id: string;
    /**
     * The reason why the payment must be or was refunded. Setting it clears the warning payment_gone of status().
     */
    reason: string | null;
    /**
     * The provider's fee for the refund or the chargeback.
     */
    refund_fee: Generated<Numeric>;
    refund_id: string | null;
    /**
     * One of: booked, if the payment paid for its ticket or bounty; refund_due, if your server must refund it; refunded, after report_refund of all of it.
     */
    status: Generated<"booked" | "refund_due" | "refunded">;
    target_id: string;
    target_type: "ticket" | "bounty";
    updated_at: Generated<Timestamp>;
  }

  export type ReportedPayment = Selectable<ReportedPaymentTable>;
  export type NewReportedPayment = Insertable<ReportedPaymentTable>;
  export type ReportedPaymentUpdate = Updateable<ReportedPaymentTable>;

  export interface ReportEvidenceTable {
    /**
     * A pseudonym, the same for all evidence against one person.
     */
    author: string;
    content: Json;
    created_at: Generated<Timestamp>;
    report_id: string;
  }

  export type ReportEvidence = Selectable<ReportEvidenceTable>;
  export type NewReportEvidence = Insertable<ReportEvidenceTable>;
  export type ReportEvidenceUpdate = Updateable<ReportEvidenceTable>;

  export interface ReportTable {
    /**
     * True for a report by automod, which holds the text until the report is resolved.
     */
    automatic: Generated<boolean>;
    created_at: Generated<Timestamp>;
    handled_at: Timestamp | null;
    handled_by: string | null;
    id: Generated<string>;
    reason: ColumnType<string, string, never>;
    /**
     * The author of the reported content, or the reported person; set by the database.
     */
    reported_id: string | null;
    /**
     * NULL after the account is deleted, and where automod reports.
     */
    reporter_id: ColumnType<string | null, string | null | undefined, never>;
    resolution_notes: string | null;
    /**
     * The space whose moderators handle the report, set by the database. NULL means that the site's staff handle it, as for messages and spaces. The reporter of a profile may specify a space that the reported person belongs to.
     */
    space_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * One of: open; claimed, while a moderator reviews the report; upheld, if it was justified; dismissed, if it was not.
     */
    status: Generated<"open" | "claimed" | "upheld" | "dismissed">;
    target_id: ColumnType<string, string, never>;
    /**
     * post, answer, comment, message, profile, event or space.
     */
    target_type: "post" | "answer" | "comment" | "message" | "profile" | "event" | "space";
  }

  export type Report = Selectable<ReportTable>;
  export type NewReport = Insertable<ReportTable>;
  export type ReportUpdate = Updateable<ReportTable>;

  export interface ReputationAggregateTable {
    /**
     * The reputation at last_decay_at, where each event's points are halved for every half-life that has passed. reputation() returns the current value.
     */
    decayed_points: Generated<number>;
    /**
     * The sum of the person's reputation_events; maintained by the counter engine.
     */
    event_points: ColumnType<string, never, never>;
    last_decay_at: Generated<Timestamp>;
    /**
     * The sum of the person's reputation_months; maintained by the counter engine.
     */
    month_points: ColumnType<string, never, never>;
    profile_id: string;
    space_id: string;
    /**
     * The sum of all points, without decay.
     */
    total_points: ColumnType<string, never, never>;
  }

  export type ReputationAggregate = Selectable<ReputationAggregateTable>;
  export type NewReputationAggregate = Insertable<ReputationAggregateTable>;
  export type ReputationAggregateUpdate = Updateable<ReputationAggregateTable>;

  export interface ReputationEventTable {
    created_at: Generated<Timestamp>;
    /**
     * up_vote, down_vote, vote_withdrawn, answer_accepted, answer_unaccepted, badge, or a word of the application's.
     */
    event_type: string;
    id: Generated<string>;
    metadata: Generated<Json>;
    points: number;
    profile_id: string;
    space_id: string;
  }

  export type ReputationEvent = Selectable<ReputationEventTable>;
  export type NewReputationEvent = Insertable<ReputationEventTable>;
  export type ReputationEventUpdate = Updateable<ReputationEventTable>;

  export interface ReputationMonthTable {
    event_type: string;
    events: Int8;
    /**
     * The first day of the month, in UTC.
     */
    month: Timestamp;
    points: Int8;
    profile_id: string;
    space_id: string;
  }

  export type ReputationMonth = Selectable<ReputationMonthTable>;
  export type NewReputationMonth = Insertable<ReputationMonthTable>;
  export type ReputationMonthUpdate = Updateable<ReputationMonthTable>;

  export interface SanctionTable {
    /**
     * The person's appeal. Each sanction can be appealed once.
     */
    appeal: string | null;
    appealed_at: Timestamp | null;
    /**
     * True if the site's staff or the server imposed it; only they can then end it. An import may set false. If NULL, the audit log decides.
     */
    by_staff: boolean | null;
    created_at: Generated<Timestamp>;
    created_by: string | null;
    ended_at: Timestamp | null;
    ended_by: string | null;
    /**
     * The time at which it ends by itself; NULL: never.
     */
    expires_at: Timestamp | null;
    id: Generated<string>;
    /**
     * The sanctioned person; NULL after the account is deleted.
     */
    profile_id: string | null;
    reason: string;
    /**
     * The space of the sanction; NULL: the whole site.
     */
    space_id: string | null;
    /**
     * One of active, appealed, reversed and expired. An appealed sanction still applies, and becomes active again if the appeal is rejected. expire_sanctions sets expired after expires_at.
     */
    status: Generated<"active" | "appealed" | "reversed" | "expired">;
    target_id: string | null;
    target_type: string | null;
    type: "removal" | "quarantine" | "shadow_ban" | "space_ban" | "site_ban";
    /**
     * True if the person belonged to the space when the sanction began, and for the whole site. Only then is the person notified. If NULL, the present membership decides.
     */
    was_member: boolean | null;
  }

  export type Sanction = Selectable<SanctionTable>;
  export type NewSanction = Insertable<SanctionTable>;
  export type SanctionUpdate = Updateable<SanctionTable>;

  export interface SpaceMemberTable {
    /**
     * The end of a ban, after which the person is an active member again; NULL if it has no end. Maintained from the table sanctions.
     */
    banned_until: Timestamp | null;
    /**
     * The time of invite_member. An invitation by the server has no invited_by.
     */
    invited_at: Timestamp | null;
    invited_by: string | null;
    joined_at: Generated<Timestamp>;
    last_active_at: Timestamp | null;
    profile_id: string;
    role: Generated<"owner" | "moderator" | "member">;
    space_id: string;
    status: Generated<"pending" | "active" | "banned">;
    /**
     * The role, owner or moderator, that a banned member gets back when the ban ends. set_member_role changes it.
     */
    suspended_role: string | null;
  }

  export type SpaceMember = Selectable<SpaceMemberTable>;
  export type NewSpaceMember = Insertable<SpaceMemberTable>;
  export type SpaceMemberUpdate = Updateable<SpaceMemberTable>;

  export interface SpaceRuleTable {
    id: Generated<string>;
    /**
     * The sort order among the space's entries of the same type. It must be unique among them, and not negative.
     */
    position: number;
    space_id: ColumnType<string, string, never>;
    type: "rule" | "flair" | "template" | "automod";
    /**
     * The content, as the application shows it.
     */
    value: Json;
  }

  export type SpaceRule = Selectable<SpaceRuleTable>;
  export type NewSpaceRule = Insertable<SpaceRuleTable>;
  export type SpaceRuleUpdate = Updateable<SpaceRuleTable>;

  export interface SpaceTable {
    created_at: Generated<Timestamp>;
    /**
     * The founder, who became its first owner; NULL after the account is deleted.
     */
    created_by: Generated<string | null>;
    description: Generated<string>;
    /**
     * An object from the names of flags to any values; each change is in feature_flag_audit.
     */
    feature_flags: Generated<Json>;
    id: Generated<string>;
    /**
     * The text search language of the space, such as english or german. The value simple disables language-specific processing.
     */
    language: Generated<string>;
    name: string;
    rules: Generated<string>;
    /**
     * The space's name in URLs: at most 60 characters, without spaces, slashes, ?, # or %. Stored in lower case.
     */
    slug: string;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    visibility: Generated<"public" | "restricted" | "private">;
  }

  export type Space = Selectable<SpaceTable>;
  export type NewSpace = Insertable<SpaceTable>;
  export type SpaceUpdate = Updateable<SpaceTable>;

  export interface TagTable {
    created_at: Generated<Timestamp>;
    description: Generated<string>;
    id: Generated<string>;
    /**
     * One line of at most 60 characters, stored in lower case.
     */
    name: string;
    /**
     * The number of published posts with this tag, maintained by the counter engine. Posts under a shadow ban count.
     */
    post_count: ColumnType<number, never, never>;
    space_id: ColumnType<string, string, never>;
  }

  export type Tag = Selectable<TagTable>;
  export type NewTag = Insertable<TagTable>;
  export type TagUpdate = Updateable<TagTable>;

  export interface TagSynonymTable {
    created_at: Generated<Timestamp>;
    created_by: ColumnType<string | null, string | null | undefined, never>;
    id: Generated<string>;
    space_id: ColumnType<string, string, never>;
    status: Generated<"proposed" | "approved" | "rejected">;
    /**
     * The tag that is a synonym of tag_id.
     */
    synonym_tag_id: ColumnType<string, string, never>;
    /**
     * The main tag, which posts get instead of the synonym.
     */
    tag_id: ColumnType<string, string, never>;
  }

  export type TagSynonym = Selectable<TagSynonymTable>;
  export type NewTagSynonym = Insertable<TagSynonymTable>;
  export type TagSynonymUpdate = Updateable<TagSynonymTable>;

  export interface TopicPageTable {
    /**
     * Posts and events of the space, in order: a list of ids, or [{"type": "post", "id": …}, {"type": "event", "id": …}].
     */
    featured_ids: Generated<Json>;
    hero_content: Generated<Json>;
    layout: Generated<Json>;
    space_id: ColumnType<string, string, never>;
    tag_id: ColumnType<string, string, never>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type TopicPage = Selectable<TopicPageTable>;
  export type NewTopicPage = Insertable<TopicPageTable>;
  export type TopicPageUpdate = Updateable<TopicPageTable>;

  export interface UnreadTable {
    follow_id: string | null;
    items: Int8 | null;
    last_at: Timestamp | null;
    post_id: string | null;
    seen_at: Timestamp | null;
    space_id: string | null;
    tag_id: string | null;
  }

  export type Unread = Selectable<UnreadTable>;
  export type NewUnread = Insertable<UnreadTable>;
  export type UnreadUpdate = Updateable<UnreadTable>;

  export interface VoteTable {
    answer_id: ColumnType<string | null, string | null | undefined, never>;
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    /**
     * The reputation points that the vote gave the author, stored so that they can be reversed if it is withdrawn. NULL if none have been awarded yet.
     */
    points: number | null;
    post_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * The voter; NULL for votes that were imported without their voters, and after the account is deleted.
     */
    profile_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * The space of the post or answer. The database sets it if it is omitted.
     */
    space_id: ColumnType<string, string, never>;
    value: number;
  }

  export type Vote = Selectable<VoteTable>;
  export type NewVote = Insertable<VoteTable>;
  export type VoteUpdate = Updateable<VoteTable>;

  export interface WebhookDeliveryTable {
    attempts: Generated<number>;
    /**
     * The time from which a worker may claim it: after the back-off, or after the lease of a worker that has not answered.
     */
    available_at: Generated<Timestamp>;
    created_at: Generated<Timestamp>;
    /**
     * The type of the event, such as post.created; "event" if the server gives none.
     */
    event_type: Generated<string>;
    id: Generated<string>;
    last_error: string | null;
    /**
     * The content to send; purged after 30 days.
     */
    payload: Json | null;
    response_code: number | null;
    sent_at: Timestamp | null;
    /**
     * sending: a worker has it; dead: given up after as many attempts as the setting spaces_webhook_attempts allows.
     */
    status: Generated<"pending" | "sending" | "delivered" | "dead">;
    webhook_id: string;
  }

  export type WebhookDelivery = Selectable<WebhookDeliveryTable>;
  export type NewWebhookDelivery = Insertable<WebhookDeliveryTable>;
  export type WebhookDeliveryUpdate = Updateable<WebhookDeliveryTable>;

  export interface WebhookTable {
    created_at: Generated<Timestamp>;
    /**
     * The types of events that it receives, such as post.created; * means all.
     */
    event_types: Generated<string[]>;
    id: Generated<string>;
    last_delivery_at: Timestamp | null;
    /**
     * The signing key, of 32 to 256 bytes. A trigger moves the value to a private table, and then sets this column to NULL. Writing NULL keeps the stored key.
     */
    secret: string | null;
    /**
     * The space whose events it receives; NULL: the events of all spaces.
     */
    space_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * A paused webhook receives nothing; its deliveries are sent when it is active again.
     */
    status: Generated<"active" | "paused">;
    target_url: string;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type Webhook = Selectable<WebhookTable>;
  export type NewWebhook = Insertable<WebhookTable>;
  export type WebhookUpdate = Updateable<WebhookTable>;

  export interface WorkshopEnrollmentTable {
    completed_at: Timestamp | null;
    created_at: Generated<Timestamp>;
    /**
     * The participant's rating, from 1 to 5. Only the participant can set it, once the workshop has begun.
     */
    feedback_score: number | null;
    id: Generated<string>;
    /**
     * NULL once the person is deleted, or 24 months after the row last changed.
     */
    profile_id: ColumnType<string | null, string | null | undefined, never>;
    /**
     * The progress in percent. Setting it to 100 completes the enrolment, and lowering it again undoes that.
     */
    progress: Generated<number>;
    status: Generated<"enrolled" | "completed" | "dropped">;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    workshop_id: ColumnType<string, string, never>;
  }

  export type WorkshopEnrollment = Selectable<WorkshopEnrollmentTable>;
  export type NewWorkshopEnrollment = Insertable<WorkshopEnrollmentTable>;
  export type WorkshopEnrollmentUpdate = Updateable<WorkshopEnrollmentTable>;

  export interface WorkshopTable {
    created_at: Generated<Timestamp>;
    /**
     * The topics, as any JSON.
     */
    curriculum: Generated<Json>;
    description: Generated<string>;
    id: Generated<string>;
    materials_url: string | null;
    prerequisites: Generated<string>;
    space_id: ColumnType<string, string, never>;
    /**
     * draft, published, then completed or cancelled; see keep_lifecycle.
     */
    status: Generated<"draft" | "published" | "completed" | "cancelled">;
    title: string;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type Workshop = Selectable<WorkshopTable>;
  export type NewWorkshop = Insertable<WorkshopTable>;
  export type WorkshopUpdate = Updateable<WorkshopTable>;

  export interface WorkshopSessionLinkTable {
    meeting_link: string;
    session_id: string;
    workshop_id: string;
  }

  export type WorkshopSessionLink = Selectable<WorkshopSessionLinkTable>;
  export type NewWorkshopSessionLink = Insertable<WorkshopSessionLinkTable>;
  export type WorkshopSessionLinkUpdate = Updateable<WorkshopSessionLinkTable>;

  export interface WorkshopSessionTable {
    created_at: Generated<Timestamp>;
    end_at: Timestamp;
    id: Generated<string>;
    location: string | null;
    /**
     * The link to the online session. A trigger moves the value to workshop_session_links, which moderators and enrolled people read. Writing NULL keeps the stored link.
     */
    meeting_link: string | null;
    /**
     * Given by the database, whatever a client sends; when a session is deleted, the later ones move up.
     */
    session_number: ColumnType<number, never, never>;
    start_at: Timestamp;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    workshop_id: ColumnType<string, string, never>;
  }

  export type WorkshopSession = Selectable<WorkshopSessionTable>;
  export type NewWorkshopSession = Insertable<WorkshopSessionTable>;
  export type WorkshopSessionUpdate = Updateable<WorkshopSessionTable>;

  export interface Database {
    active_sanctions: ActiveSanctionTable;
    answers: AnswerTable;
    assignment_submissions: AssignmentSubmissionTable;
    assignments: AssignmentTable;
    audit_logs: AuditLogTable;
    automod_rules: AutomodRuleTable;
    blocks: BlockTable;
    bounties: BountyTable;
    bounty_transactions: BountyTransactionTable;
    comments: CommentTable;
    direct_message_messages: DirectMessageMessageTable;
    direct_messages: DirectMessageTable;
    donations: DonationTable;
    event_access: EventAccessTable;
    event_coupons: EventCouponTable;
    event_ticket_types: EventTicketTypeTable;
    event_tickets: EventTicketTable;
    event_waitlist: EventWaitlistTable;
    events: EventTable;
    feature_flag_audit: FeatureFlagAuditTable;
    follows: FollowTable;
    key_rotations: KeyRotationTable;
    materials: MaterialTable;
    notification_preferences: NotificationPreferenceTable;
    notifications: NotificationTable;
    own_memberships: OwnMembershipTable;
    payment_methods: PaymentMethodTable;
    payout_account_checks: PayoutAccountCheckTable;
    payout_accounts: PayoutAccountTable;
    payout_jobs: PayoutJobTable;
    pledges: PledgeTable;
    post_tags: PostTagTable;
    post_templates: PostTemplateTable;
    post_versions: PostVersionTable;
    posts: PostTable;
    privilege_thresholds: PrivilegeThresholdTable;
    profiles: ProfileTable;
    questions: QuestionTable;
    quota_usage: QuotaUsageTable;
    report_cases: ReportCaseTable;
    report_evidence: ReportEvidenceTable;
    reported_payments: ReportedPaymentTable;
    reports: ReportTable;
    reputation_aggregates: ReputationAggregateTable;
    reputation_events: ReputationEventTable;
    reputation_months: ReputationMonthTable;
    sanctions: SanctionTable;
    space_members: SpaceMemberTable;
    space_rules: SpaceRuleTable;
    spaces: SpaceTable;
    tag_synonyms: TagSynonymTable;
    tags: TagTable;
    topic_pages: TopicPageTable;
    unread: UnreadTable;
    votes: VoteTable;
    webhook_deliveries: WebhookDeliveryTable;
    webhooks: WebhookTable;
    workshop_enrollments: WorkshopEnrollmentTable;
    workshop_session_links: WorkshopSessionLinkTable;
    workshop_sessions: WorkshopSessionTable;
    workshops: WorkshopTable;
  }
}

export namespace tenancy {
  export interface ActivityTable {
    /**
     * The time of the activity. An admin can set it, for example in an import.
     */
    created_at: Generated<Timestamp>;
    customer_id: string | null;
    id: Generated<string>;
    metadata: Generated<Json | null>;
    organization_id: ColumnType<string, string | undefined, never>;
    type: "signup" | "purchase" | "churn" | "login" | "export";
  }

  export type Activity = Selectable<ActivityTable>;
  export type NewActivity = Insertable<ActivityTable>;
  export type ActivityUpdate = Updateable<ActivityTable>;

  export interface AiUsageByDayTable {
    cost_usd: Numeric | null;
    date: Timestamp | null;
    input_tokens: Int8 | null;
    model: string | null;
    organization_id: string | null;
    output_tokens: Int8 | null;
    queries: Int8 | null;
  }

  export type AiUsageByDay = Selectable<AiUsageByDayTable>;
  export type NewAiUsageByDay = Insertable<AiUsageByDayTable>;
  export type AiUsageByDayUpdate = Updateable<AiUsageByDayTable>;

  export interface AiUsageLogTable {
    cost_usd: Generated<Numeric>;
    created_at: Generated<Timestamp>;
    /**
     * The day of the query in UTC.
     */
    date: Timestamp;
    id: Generated<string>;
    input_tokens: Generated<number>;
    model: string;
    /**
     * The month against whose budget the query counts. A trigger sets it, and ignores a supplied value.
     */
    month_id: string;
    organization_id: string;
    output_tokens: Generated<number>;
    /**
     * The application's id of the query, which is unique within an organization.
     */
    query_id: string;
    /**
     * The person who sent the query. No foreign key, so that the cost stays when the person leaves.
     */
    user_id: string;
  }

  export type AiUsageLog = Selectable<AiUsageLogTable>;
  export type NewAiUsageLog = Insertable<AiUsageLogTable>;
  export type AiUsageLogUpdate = Updateable<AiUsageLogTable>;

  export interface AiUsageMonthTable {
    /**
     * In US dollars. Maintained by the counter engine.
     */
    cost_usd: ColumnType<string, never, never>;
    id: Generated<string>;
    /**
     * The first day of the month.
     */
    month: Timestamp;
    organization_id: string;
  }

  export type AiUsageMonth = Selectable<AiUsageMonthTable>;
  export type NewAiUsageMonth = Insertable<AiUsageMonthTable>;
  export type AiUsageMonthUpdate = Updateable<AiUsageMonthTable>;

  export interface AuditLogTable {
    /**
     * INSERT, UPDATE or DELETE.
     */
    action: string;
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    new_data: Json | null;
    old_data: Json | null;
    organization_id: string;
    /**
     * The id of the row that was changed.
     */
    record_id: string | null;
    /**
     * The database role that did it: authenticated, service_role, …; empty in entries from before an adoption.
     */
    role: Generated<string>;
    table_name: string;
    /**
     * The person who made the change; NULL if no user was signed in, as with the service role.
     */
    user_id: string | null;
  }

  export type AuditLog = Selectable<AuditLogTable>;
  export type NewAuditLog = Insertable<AuditLogTable>;
  export type AuditLogUpdate = Updateable<AuditLogTable>;

  export interface CustomerTable {
    company: string | null;
    created_at: Generated<Timestamp>;
    /**
     * The time of the soft deletion, or NULL. Only admins see a deleted customer. Written by admins, or by delete_customer and restore_customer.
     */
    deleted_at: Timestamp | null;
    email: string | null;
    id: Generated<string>;
    industry: string | null;
    /**
     * The date of the customer's latest revenue with a positive amount, at midnight UTC. Maintained by the counter engine. An admin or the service role can import a date in an INSERT, which only a later sale replaces.
     */
    last_purchase_date: Timestamp | null;
    name: string;
    organization_id: ColumnType<string, string | undefined, never>;
    status: "active" | "inactive" | "churned";
    /**
     * The sum of its revenue. Maintained by the counter engine.
     */
    total_revenue: ColumnType<string, never, never>;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type Customer = Selectable<CustomerTable>;
  export type NewCustomer = Insertable<CustomerTable>;
  export type CustomerUpdate = Updateable<CustomerTable>;

  export interface OrganizationInvitationTable {
    accepted_at: Timestamp | null;
    accepted_by: string | null;
    created_at: Generated<Timestamp>;
    email: string;
    /**
     * Seven days after the last time the person was invited.
     */
    expires_at: Generated<Timestamp>;
    id: Generated<string>;
    invited_by: string | null;
    organization_id: string;
    role: Generated<"admin" | "member">;
  }

  export type OrganizationInvitation = Selectable<OrganizationInvitationTable>;
  export type NewOrganizationInvitation = Insertable<OrganizationInvitationTable>;
  export type OrganizationInvitationUpdate = Updateable<OrganizationInvitationTable>;

  export interface OrganizationMemberTable {
    id: Generated<string>;
    joined_at: Generated<Timestamp>;
    organization_id: ColumnType<string, string, never>;
    role: Generated<"admin" | "member">;
    user_id: ColumnType<string, string, never>;
  }

  export type OrganizationMember = Selectable<OrganizationMemberTable>;
  export type NewOrganizationMember = Insertable<OrganizationMemberTable>;
  export type OrganizationMemberUpdate = Updateable<OrganizationMemberTable>;

  export interface OrganizationTable {
    /**
     * The number of its admins, including soft-deleted accounts. Maintained by the counter engine.
     */
    admin_count: ColumnType<number, never, never>;
    /**
     * The budget for AI in one calendar month (UTC), in US dollars; NULL: no limit. Written by the service role.
     */
    ai_monthly_budget_usd: Numeric | null;
    created_at: Generated<Timestamp>;
    id: Generated<string>;
    name: string;
    /**
     * Names the organization in a URL: lower-case letters, digits and - _ . ~, with no dot at its start. Unique among all, so a taken one is refused.
     */
    slug: string;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type Organization = Selectable<OrganizationTable>;
  export type NewOrganization = Insertable<OrganizationTable>;
  export type OrganizationUpdate = Updateable<OrganizationTable>;

  export interface ProfileTable {
    avatar_url: string | null;
    created_at: Generated<Timestamp>;
    /**
     * The address of the account; follows auth.users.
     */
    email: string;
    full_name: string | null;
    /**
     * The user, as in auth.users.
     */
    id: Generated<string>;
    /**
     * The person's current organization, which switch_organization changes. If the server sets it directly, the person becomes a member of that organization.
     */
    organization_id: string | null;
    /**
     * The person's role in the current organization, such as admin or member. The module ignores it while organization_id is NULL.
     */
    role: Generated<"admin" | "member">;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
  }

  export type Profile = Selectable<ProfileTable>;
  export type NewProfile = Insertable<ProfileTable>;
  export type ProfileUpdate = Updateable<ProfileTable>;

  export interface QuotaUsageTable {
    quota: string;
    /**
     * 24 hours after the first counted row. The count then starts again.
     */
    resets_at: Timestamp;
    used: number;
    user_id: string;
  }

  export type QuotaUsage = Selectable<QuotaUsageTable>;
  export type NewQuotaUsage = Insertable<QuotaUsageTable>;
  export type QuotaUsageUpdate = Updateable<QuotaUsageTable>;

  export interface RevenueTable {
    /**
     * In the organization's own currency; below zero for a refund.
     */
    amount: Numeric;
    category: string | null;
    created_at: Generated<Timestamp>;
    customer_id: string | null;
    date: Timestamp;
    description: string | null;
    id: Generated<string>;
    organization_id: ColumnType<string, string | undefined, never>;
  }

  export type Revenue = Selectable<RevenueTable>;
  export type NewRevenue = Insertable<RevenueTable>;
  export type RevenueUpdate = Updateable<RevenueTable>;

  export interface UserPreferenceTable {
    theme_preference: Generated<"light" | "dark" | "system">;
    updated_at: ColumnType<Date, Date | string | undefined, Date | string>;
    user_id: Generated<string>;
  }

  export type UserPreference = Selectable<UserPreferenceTable>;
  export type NewUserPreference = Insertable<UserPreferenceTable>;
  export type UserPreferenceUpdate = Updateable<UserPreferenceTable>;

  export interface Database {
    activities: ActivityTable;
    ai_usage_by_day: AiUsageByDayTable;
    ai_usage_log: AiUsageLogTable;
    ai_usage_months: AiUsageMonthTable;
    audit_logs: AuditLogTable;
    customers: CustomerTable;
    organization_invitations: OrganizationInvitationTable;
    organization_members: OrganizationMemberTable;
    organizations: OrganizationTable;
    profiles: ProfileTable;
    quota_usage: QuotaUsageTable;
    revenue: RevenueTable;
    user_preferences: UserPreferenceTable;
  }
}

export type Organization = tenancy.Organization;
export type NewOrganization = tenancy.NewOrganization;
export type OrganizationUpdate = tenancy.OrganizationUpdate;
export type OrganizationTable = tenancy.OrganizationTable;
export type Profile = tenancy.Profile;
export type NewProfile = tenancy.NewProfile;
export type ProfileUpdate = tenancy.ProfileUpdate;
export type ProfileTable = tenancy.ProfileTable;
export type Customer = tenancy.Customer;
export type NewCustomer = tenancy.NewCustomer;
export type CustomerUpdate = tenancy.CustomerUpdate;
export type CustomerTable = tenancy.CustomerTable;
export type Revenue = tenancy.Revenue;
export type NewRevenue = tenancy.NewRevenue;
export type RevenueUpdate = tenancy.RevenueUpdate;
export type RevenueTable = tenancy.RevenueTable;
export type Activity = tenancy.Activity;
export type NewActivity = tenancy.NewActivity;
export type ActivityUpdate = tenancy.ActivityUpdate;
export type ActivityTable = tenancy.ActivityTable;

/** Every table under its qualified name: `new Kysely<Database>(…).selectFrom("tenancy.customers")`. */
export type Database = Qualified<"forum", forum.Database> &
  Qualified<"founders", founders.Database> &
  Qualified<"linkup", linkup.Database> &
  Qualified<"spaces", spaces.Database> &
  Qualified<"tenancy", tenancy.Database>;

/** The qualified name of every table. */
export const TABLE_NAMES = {
  forum: {
    community_post_likes: "forum.community_post_likes",
    community_post_replies: "forum.community_post_replies",
    community_posts: "forum.community_posts",
    community_resources: "forum.community_resources",
    courses: "forum.courses",
    goal_metrics: "forum.goal_metrics",
    last_visits: "forum.last_visits",
    profiles: "forum.profiles",
    quota_usage: "forum.quota_usage",
    removed_content: "forum.removed_content",
    report_cases: "forum.report_cases",
    report_evidence: "forum.report_evidence",
    reports: "forum.reports",
    resource_catalog: "forum.resource_catalog",
    resource_downloads: "forum.resource_downloads",
    resource_files: "forum.resource_files",
    resource_ratings: "forum.resource_ratings",
    track_goals: "forum.track_goals",
    user_actions: "forum.user_actions",
    user_goal_history: "forum.user_goal_history",
  },
  founders: {
    benchmark_industry_aggregates: "founders.benchmark_industry_aggregates",
    benchmark_stage_aggregates: "founders.benchmark_stage_aggregates",
    cohort_members: "founders.cohort_members",
    cohorts: "founders.cohorts",
    communities: "founders.communities",
    community_directory: "founders.community_directory",
    community_profiles: "founders.community_profiles",
    consent_audit_log: "founders.consent_audit_log",
    consent_preferences: "founders.consent_preferences",
    directory_entries: "founders.directory_entries",
    engagement_streaks: "founders.engagement_streaks",
    expert_listings: "founders.expert_listings",
    founder_connections: "founders.founder_connections",
    founder_messages: "founders.founder_messages",
    investor_readiness_scores: "founders.investor_readiness_scores",
    irs_by_group: "founders.irs_by_group",
    milestones: "founders.milestones",
    profiles: "founders.profiles",
    quota_usage: "founders.quota_usage",
    removed_content: "founders.removed_content",
    reputation_events: "founders.reputation_events",
    reputation_leaderboard: "founders.reputation_leaderboard",
    social_feed_comments: "founders.social_feed_comments",
    social_feed_posts: "founders.social_feed_posts",
    social_feed_reactions: "founders.social_feed_reactions",
    subcommunity_sponsors: "founders.subcommunity_sponsors",
  },
  linkup: {
    activity_catalogue: "linkup.activity_catalogue",
    additional_stripe_customers: "linkup.additional_stripe_customers",
    admin_audit_log: "linkup.admin_audit_log",
    admin_users: "linkup.admin_users",
    auth_user_map: "linkup.auth_user_map",
    contact_exchange_choices: "linkup.contact_exchange_choices",
    contact_exchanges: "linkup.contact_exchanges",
    conversation_sessions: "linkup.conversation_sessions",
    domain_events: "linkup.domain_events",
    entitlements: "linkup.entitlements",
    linkup_invite_explanations: "linkup.linkup_invite_explanations",
    linkup_invites: "linkup.linkup_invites",
    linkup_outcomes: "linkup.linkup_outcomes",
    linkup_participants: "linkup.linkup_participants",
    linkup_reminders: "linkup.linkup_reminders",
    linkups: "linkup.linkups",
    magic_links: "linkup.magic_links",
    message_events: "linkup.message_events",
    met_people: "linkup.met_people",
    my_contacts: "linkup.my_contacts",
    my_group: "linkup.my_group",
    otp_sessions: "linkup.otp_sessions",
    profile_events: "linkup.profile_events",
    profiles: "linkup.profiles",
    quota_usage: "linkup.quota_usage",
    region_memberships: "linkup.region_memberships",
    regions: "linkup.regions",
    safety_holds: "linkup.safety_holds",
    safety_incidents: "linkup.safety_incidents",
    safety_reports: "linkup.safety_reports",
    sms_messages: "linkup.sms_messages",
    sms_outbound_jobs: "linkup.sms_outbound_jobs",
    stripe_customers: "linkup.stripe_customers",
    stripe_events: "linkup.stripe_events",
    subscriptions: "linkup.subscriptions",
    user_blocks: "linkup.user_blocks",
    user_strikes: "linkup.user_strikes",
    users: "linkup.users",
  },
  spaces: {
    active_sanctions: "spaces.active_sanctions",
    answers: "spaces.answers",
    assignment_submissions: "spaces.assignment_submissions",
    assignments: "spaces.assignments",
    audit_logs: "spaces.audit_logs",
    automod_rules: "spaces.automod_rules",
    blocks: "spaces.blocks",
    bounties: "spaces.bounties",
    bounty_transactions: "spaces.bounty_transactions",
    comments: "spaces.comments",
    direct_message_messages: "spaces.direct_message_messages",
    direct_messages: "spaces.direct_messages",
    donations: "spaces.donations",
    event_access: "spaces.event_access",
    event_coupons: "spaces.event_coupons",
    event_ticket_types: "spaces.event_ticket_types",
    event_tickets: "spaces.event_tickets",
    event_waitlist: "spaces.event_waitlist",
    events: "spaces.events",
    feature_flag_audit: "spaces.feature_flag_audit",
    follows: "spaces.follows",
    key_rotations: "spaces.key_rotations",
    materials: "spaces.materials",
    notification_preferences: "spaces.notification_preferences",
    notifications: "spaces.notifications",
    own_memberships: "spaces.own_memberships",
    payment_methods: "spaces.payment_methods",
    payout_account_checks: "spaces.payout_account_checks",
    payout_accounts: "spaces.payout_accounts",
    payout_jobs: "spaces.payout_jobs",
    pledges: "spaces.pledges",
    post_tags: "spaces.post_tags",
    post_templates: "spaces.post_templates",
    post_versions: "spaces.post_versions",
    posts: "spaces.posts",
    privilege_thresholds: "spaces.privilege_thresholds",
    profiles: "spaces.profiles",
    questions: "spaces.questions",
    quota_usage: "spaces.quota_usage",
    report_cases: "spaces.report_cases",
    report_evidence: "spaces.report_evidence",
    reported_payments: "spaces.reported_payments",
    reports: "spaces.reports",
    reputation_aggregates: "spaces.reputation_aggregates",
    reputation_events: "spaces.reputation_events",
    reputation_months: "spaces.reputation_months",
    sanctions: "spaces.sanctions",
    space_members: "spaces.space_members",
    space_rules: "spaces.space_rules",
    spaces: "spaces.spaces",
    tag_synonyms: "spaces.tag_synonyms",
    tags: "spaces.tags",
    topic_pages: "spaces.topic_pages",
    unread: "spaces.unread",
    votes: "spaces.votes",
    webhook_deliveries: "spaces.webhook_deliveries",
    webhooks: "spaces.webhooks",
    workshop_enrollments: "spaces.workshop_enrollments",
    workshop_session_links: "spaces.workshop_session_links",
    workshop_sessions: "spaces.workshop_sessions",
    workshops: "spaces.workshops",
  },
  tenancy: {
    activities: "tenancy.activities",
    ai_usage_by_day: "tenancy.ai_usage_by_day",
    ai_usage_log: "tenancy.ai_usage_log",
    ai_usage_months: "tenancy.ai_usage_months",
    audit_logs: "tenancy.audit_logs",
    customers: "tenancy.customers",
    organization_invitations: "tenancy.organization_invitations",
    organization_members: "tenancy.organization_members",
    organizations: "tenancy.organizations",
    profiles: "tenancy.profiles",
    quota_usage: "tenancy.quota_usage",
    revenue: "tenancy.revenue",
    user_preferences: "tenancy.user_preferences",
  },
} as const;
