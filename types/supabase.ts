// The schemas of community_core for supabase-js. Written by `make types` from a database: do not edit.

export type Json = string | number | boolean | null | { [key: string]: Json | undefined } | Json[];

export type Database = {
  forum: {
    Tables: {
      community_post_likes: {
        Row: {
          created_at: string;
          id: string;
          post_id: string;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          id?: string;
          post_id: string;
          user_id?: string;
        };
        Update: {
          created_at?: string;
          id?: string;
          post_id?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "community_post_likes_post_id_fkey"; columns: ["post_id"]; isOneToOne: false; referencedRelation: "community_posts"; referencedColumns: ["id"] }];
      };
      community_post_replies: {
        Row: {
          author_id: string;
          content: string;
          created_at: string;
          deleted_at: string | null;
          deleted_by_author: boolean;
          id: string;
          post_id: string;
          updated_at: string;
        };
        Insert: {
          author_id?: string;
          content: string;
          created_at?: string;
          deleted_at?: string | null;
          deleted_by_author?: boolean;
          id?: string;
          post_id: string;
          updated_at?: string;
        };
        Update: {
          author_id?: string;
          content?: string;
          created_at?: string;
          deleted_at?: string | null;
          deleted_by_author?: boolean;
          id?: string;
          post_id?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "community_post_replies_post_id_fkey"; columns: ["post_id"]; isOneToOne: false; referencedRelation: "community_posts"; referencedColumns: ["id"] }];
      };
      community_posts: {
        Row: {
          author_id: string;
          category: string | null;
          content: string;
          created_at: string;
          deleted_at: string | null;
          deleted_by_author: boolean;
          id: string;
          is_pinned: boolean;
          likes_count: number;
          replies_count: number;
          title: string | null;
          updated_at: string;
        };
        Insert: {
          author_id?: string;
          category?: string | null;
          content: string;
          created_at?: string;
          deleted_at?: string | null;
          deleted_by_author?: boolean;
          id?: string;
          is_pinned?: boolean;
          likes_count?: number;
          replies_count?: number;
          title?: string | null;
          updated_at?: string;
        };
        Update: {
          author_id?: string;
          category?: string | null;
          content?: string;
          created_at?: string;
          deleted_at?: string | null;
          deleted_by_author?: boolean;
          id?: string;
          is_pinned?: boolean;
          likes_count?: number;
          replies_count?: number;
          title?: string | null;
          updated_at?: string;
        };
        Relationships: [];
      };
      community_resources: {
        Row: {
          access: string;
          category: string;
          created_at: string;
          deleted_at: string | null;
          description: string;
          difficulty: string | null;
          download_count: number;
          file_size: string | null;
          file_url: string | null;
          format: string;
          id: string;
          is_new: boolean;
          is_popular: boolean;
          published_at: string | null;
          rating: number;
          tags: string[] | null;
          title: string;
          type: string;
          updated_at: string;
        };
        Insert: {
          access?: string;
          category: string;
          created_at?: string;
          deleted_at?: string | null;
          description: string;
          difficulty?: string | null;
          download_count?: number;
          file_size?: string | null;
          file_url?: string | null;
          format: string;
          id?: string;
          is_new?: boolean;
          is_popular?: boolean;
          published_at?: string | null;
          rating?: number;
          tags?: string[] | null;
          title: string;
          type: string;
          updated_at?: string;
        };
        Update: {
          access?: string;
          category?: string;
          created_at?: string;
          deleted_at?: string | null;
          description?: string;
          difficulty?: string | null;
          download_count?: number;
          file_size?: string | null;
          file_url?: string | null;
          format?: string;
          id?: string;
          is_new?: boolean;
          is_popular?: boolean;
          published_at?: string | null;
          rating?: number;
          tags?: string[] | null;
          title?: string;
          type?: string;
          updated_at?: string;
        };
        Relationships: [];
      };
      courses: {
        Row: {
          id: string;
        };
        Insert: {
          id?: string;
        };
        Update: {
          id?: string;
        };
        Relationships: [];
      };
      goal_metrics: {
        Row: {
          created_at: string;
          days_to_complete: number | null;
          execution_pace: string | null;
          execution_rate: number | null;
          id: string;
          learn_rate: number | null;
          ranking: number | null;
          updated_at: string;
          user_goal_history_id: string;
        };
        Insert: {
          created_at?: string;
          days_to_complete?: number | null;
          execution_pace?: string | null;
          execution_rate?: number | null;
          id?: string;
          learn_rate?: number | null;
          ranking?: number | null;
          updated_at?: string;
          user_goal_history_id: string;
        };
        Update: {
          created_at?: string;
          days_to_complete?: number | null;
          execution_pace?: string | null;
          execution_rate?: number | null;
          id?: string;
          learn_rate?: number | null;
          ranking?: number | null;
          updated_at?: string;
          user_goal_history_id?: string;
        };
        Relationships: [{ foreignKeyName: "goal_metrics_user_goal_history_id_fkey"; columns: ["user_goal_history_id"]; isOneToOne: true; referencedRelation: "user_goal_history"; referencedColumns: ["id"] }];
      };
      last_visits: {
        Row: {
          user_id: string;
          visited_at: string;
        };
        Insert: {
          user_id?: string;
          visited_at?: string;
        };
        Update: {
          user_id?: string;
          visited_at?: string;
        };
        Relationships: [];
      };
      profiles: {
        Row: {
          avatar_url: string | null;
          current_goal_id: string | null;
          current_track_id: string | null;
          display_name: string | null;
          id: string;
        };
        Insert: {
          avatar_url?: string | null;
          current_goal_id?: string | null;
          current_track_id?: string | null;
          display_name?: string | null;
          id: string;
        };
        Update: {
          avatar_url?: string | null;
          current_goal_id?: string | null;
          current_track_id?: string | null;
          display_name?: string | null;
          id?: string;
        };
        Relationships: [{ foreignKeyName: "profiles_current_goal_id_fkey"; columns: ["current_goal_id"]; isOneToOne: false; referencedRelation: "track_goals"; referencedColumns: ["id"] }];
      };
      quota_usage: {
        Row: {
          quota: string;
          resets_at: string;
          used: number;
          user_id: string;
        };
        Insert: {
          quota: string;
          resets_at: string;
          used: number;
          user_id: string;
        };
        Update: {
          quota?: string;
          resets_at?: string;
          used?: number;
          user_id?: string;
        };
        Relationships: [];
      };
      removed_content: {
        Row: {
          removed_at: string;
          target_id: string;
          target_type: string;
        };
        Insert: {
          removed_at?: string;
          target_id: string;
          target_type: string;
        };
        Update: {
          removed_at?: string;
          target_id?: string;
          target_type?: string;
        };
        Relationships: [];
      };
      report_evidence: {
        Row: {
          author: string;
          content: Json;
          created_at: string;
          report_id: string;
        };
        Insert: {
          author: string;
          content: Json;
          created_at?: string;
          report_id: string;
        };
        Update: {
          author?: string;
          content?: Json;
          created_at?: string;
          report_id?: string;
        };
        Relationships: [{ foreignKeyName: "report_evidence_report_id_fkey"; columns: ["report_id"]; isOneToOne: true; referencedRelation: "reports"; referencedColumns: ["id"] }];
      };
      reports: {
        Row: {
          created_at: string;
          handled_at: string | null;
          handled_by: string | null;
          id: string;
          reason: string;
          reported_id: string | null;
          reporter_id: string | null;
          resolution_notes: string | null;
          status: string;
          target_id: string;
          target_type: string;
        };
        Insert: {
          created_at?: string;
          handled_at?: string | null;
          handled_by?: string | null;
          id?: string;
          reason: string;
          reported_id?: string | null;
          reporter_id?: string | null;
          resolution_notes?: string | null;
          status?: string;
          target_id: string;
          target_type: string;
        };
        Update: {
          created_at?: string;
          handled_at?: string | null;
          handled_by?: string | null;
          id?: string;
          reason?: string;
          reported_id?: string | null;
          reporter_id?: string | null;
          resolution_notes?: string | null;
          status?: string;
          target_id?: string;
          target_type?: string;
        };
        Relationships: [];
      };
      resource_downloads: {
        Row: {
          downloaded_at: string;
          email: string | null;
          id: string;
          ip_address: string | null;
          resource_id: string;
          user_agent: string | null;
          user_id: string | null;
        };
        Insert: {
          downloaded_at?: string;
          email?: string | null;
          id?: string;
          ip_address?: string | null;
          resource_id: string;
          user_agent?: string | null;
          user_id?: string | null;
        };
        Update: {
          downloaded_at?: string;
          email?: string | null;
          id?: string;
          ip_address?: string | null;
          resource_id?: string;
          user_agent?: string | null;
          user_id?: string | null;
        };
        Relationships: [{ foreignKeyName: "resource_downloads_resource_id_fkey"; columns: ["resource_id"]; isOneToOne: false; referencedRelation: "community_resources"; referencedColumns: ["id"] }];
      };
      resource_files: {
        Row: {
          file_url: string;
          resource_id: string;
        };
        Insert: {
          file_url: string;
          resource_id: string;
        };
        Update: {
          file_url?: string;
          resource_id?: string;
        };
        Relationships: [{ foreignKeyName: "resource_files_resource_id_fkey"; columns: ["resource_id"]; isOneToOne: true; referencedRelation: "community_resources"; referencedColumns: ["id"] }];
      };
      resource_ratings: {
        Row: {
          created_at: string;
          id: string;
          rating: number;
          resource_id: string;
          review: string | null;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          id?: string;
          rating: number;
          resource_id: string;
          review?: string | null;
          updated_at?: string;
          user_id?: string;
        };
        Update: {
          created_at?: string;
          id?: string;
          rating?: number;
          resource_id?: string;
          review?: string | null;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "resource_ratings_resource_id_fkey"; columns: ["resource_id"]; isOneToOne: false; referencedRelation: "community_resources"; referencedColumns: ["id"] }];
      };
      track_goals: {
        Row: {
          id: string;
          track_id: string | null;
        };
        Insert: {
          id?: string;
          track_id?: string | null;
        };
        Update: {
          id?: string;
          track_id?: string | null;
        };
        Relationships: [];
      };
      user_actions: {
        Row: {
          action_date: string | null;
          action_type_id: string | null;
          course_id: string | null;
          created_at: string | null;
          description: string | null;
          details: string | null;
          goal_id: string | null;
          id: string;
          metadata: Json | null;
          points: number | null;
          title: string | null;
          user_id: string;
        };
        Insert: {
          action_date?: string | null;
          action_type_id?: string | null;
          course_id?: string | null;
          created_at?: string | null;
          description?: string | null;
          details?: string | null;
          goal_id?: string | null;
          id?: string;
          metadata?: Json | null;
          points?: number | null;
          title?: string | null;
          user_id: string;
        };
        Update: {
          action_date?: string | null;
          action_type_id?: string | null;
          course_id?: string | null;
          created_at?: string | null;
          description?: string | null;
          details?: string | null;
          goal_id?: string | null;
          id?: string;
          metadata?: Json | null;
          points?: number | null;
          title?: string | null;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "user_actions_course_id_fkey"; columns: ["course_id"]; isOneToOne: false; referencedRelation: "courses"; referencedColumns: ["id"] }, { foreignKeyName: "user_actions_goal_id_fkey"; columns: ["goal_id"]; isOneToOne: false; referencedRelation: "track_goals"; referencedColumns: ["id"] }];
      };
      user_goal_history: {
        Row: {
          completed_at: string | null;
          created_at: string;
          goal_id: string;
          id: string;
          paused_at: string | null;
          progress: number;
          started_at: string;
          status: string;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          completed_at?: string | null;
          created_at?: string;
          goal_id: string;
          id?: string;
          paused_at?: string | null;
          progress?: number;
          started_at?: string;
          status?: string;
          updated_at?: string;
          user_id: string;
        };
        Update: {
          completed_at?: string | null;
          created_at?: string;
          goal_id?: string;
          id?: string;
          paused_at?: string | null;
          progress?: number;
          started_at?: string;
          status?: string;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "user_goal_history_goal_id_fkey"; columns: ["goal_id"]; isOneToOne: false; referencedRelation: "track_goals"; referencedColumns: ["id"] }];
      };
    };
    Views: {
      member_names: {
        Row: {
          avatar_url: string | null;
          display_name: string | null;
          user_id: string | null;
        };
        Relationships: [];
      };
      report_cases: {
        Row: {
          claimed_by: string | null;
          first_reported_at: string | null;
          reasons: string[] | null;
          report_id: string | null;
          reported_id: string | null;
          reports: number | null;
          target_id: string | null;
          target_type: string | null;
        };
        Relationships: [];
      };
      resource_catalog: {
        Row: {
          access: string | null;
          category: string | null;
          created_at: string | null;
          description: string | null;
          difficulty: string | null;
          download_count: number | null;
          file_size: string | null;
          file_url: string | null;
          format: string | null;
          id: string | null;
          is_new: boolean | null;
          is_popular: boolean | null;
          published_at: string | null;
          rating: number | null;
          tags: string[] | null;
          title: string | null;
          type: string | null;
          updated_at: string | null;
        };
        Relationships: [];
      };
    };
    Functions: {
      author: { Args: { "": Database["forum"]["Tables"]["community_posts"]["Row"] }; Returns: Database["forum"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "community_posts"; to: "member_names"; isOneToOne: true; isSetofReturn: true } } | { Args: { "": Database["forum"]["Tables"]["community_post_replies"]["Row"] }; Returns: Database["forum"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "community_post_replies"; to: "member_names"; isOneToOne: true; isSetofReturn: true } } | { Args: { "": Database["forum"]["Tables"]["resource_ratings"]["Row"] }; Returns: Database["forum"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "resource_ratings"; to: "member_names"; isOneToOne: true; isSetofReturn: true } };
      change_name: { Args: { display_name: string | null; avatar_url?: string | null }; Returns: Database["forum"]["Views"]["member_names"]["Row"][]; SetofOptions: { from: "*"; to: "member_names"; isOneToOne: false; isSetofReturn: true } };
      claim_report: { Args: { report_id: string | null }; Returns: Database["forum"]["Tables"]["reports"]["Row"]; SetofOptions: { from: "*"; to: "reports"; isOneToOne: true; isSetofReturn: false } };
      complete_goal: { Args: { goal_id: string | null }; Returns: Database["forum"]["Tables"]["user_goal_history"]["Row"]; SetofOptions: { from: "*"; to: "user_goal_history"; isOneToOne: true; isSetofReturn: false } };
      delete_post: { Args: { post_id: string | null }; Returns: boolean };
      delete_reply: { Args: { reply_id: string | null }; Returns: boolean };
      delete_resource: { Args: { resource_id: string | null }; Returns: boolean };
      download_resource: { Args: { resource_id: string | null; email?: string | null }; Returns: string };
      feed: { Args: { before_id?: string | null; page_size?: number | null }; Returns: Database["forum"]["Tables"]["community_posts"]["Row"][]; SetofOptions: { from: "*"; to: "community_posts"; isOneToOne: false; isSetofReturn: true } };
      is_member: { Args: Record<never, never>; Returns: boolean };
      is_staff: { Args: Record<never, never>; Returns: boolean };
      may_read_post: { Args: { post_id: string | null }; Returns: boolean };
      pause_goal: { Args: { goal_id: string | null }; Returns: Database["forum"]["Tables"]["user_goal_history"]["Row"]; SetofOptions: { from: "*"; to: "user_goal_history"; isOneToOne: true; isSetofReturn: false } };
      pin_post: { Args: { post_id: string | null; pinned?: boolean | null }; Returns: boolean };
      record_visit: { Args: Record<never, never>; Returns: string };
      refresh_resource_flags: { Args: Record<never, never>; Returns: number };
      resolve_report: { Args: { report_id: string | null; resolution: string | null; notes?: string | null }; Returns: Database["forum"]["Tables"]["reports"]["Row"]; SetofOptions: { from: "*"; to: "reports"; isOneToOne: true; isSetofReturn: false } };
      restore_content: { Args: { target_type: string | null; target_id: string | null }; Returns: boolean };
      resume_goal: { Args: { goal_id: string | null }; Returns: Database["forum"]["Tables"]["user_goal_history"]["Row"]; SetofOptions: { from: "*"; to: "user_goal_history"; isOneToOne: true; isSetofReturn: false } };
      search_forum: { Args: { query: string | null; page_size?: number | null }; Returns: { target_type: string; target_id: string; post_id: string; title: string; excerpt: string; created_at: string }[] };
      search_posts: { Args: { query: string | null; page_size?: number | null }; Returns: Database["forum"]["Tables"]["community_posts"]["Row"][]; SetofOptions: { from: "*"; to: "community_posts"; isOneToOne: false; isSetofReturn: true } };
      search_resources: { Args: { query: string | null; page_size?: number | null }; Returns: Database["forum"]["Views"]["resource_catalog"]["Row"][]; SetofOptions: { from: "*"; to: "resource_catalog"; isOneToOne: false; isSetofReturn: true } };
      start_goal: { Args: { goal_id: string | null }; Returns: Database["forum"]["Tables"]["user_goal_history"]["Row"]; SetofOptions: { from: "*"; to: "user_goal_history"; isOneToOne: true; isSetofReturn: false } };
      unread_posts: { Args: { page_size?: number | null }; Returns: Database["forum"]["Tables"]["community_posts"]["Row"][]; SetofOptions: { from: "*"; to: "community_posts"; isOneToOne: false; isSetofReturn: true } };
      with_name: { Args: { "": Database["forum"]["Views"]["member_names"]["Row"] }; Returns: Database["forum"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "member_names"; to: "member_names"; isOneToOne: true; isSetofReturn: true } };
    };
    Enums: Record<never, never>;
    CompositeTypes: Record<never, never>;
  };
  founders: {
    Tables: {
      cohort_members: {
        Row: {
          cohort_id: string;
          id: string;
          is_active: boolean;
          joined_at: string;
          left_at: string | null;
          role: string;
          user_id: string;
        };
        Insert: {
          cohort_id: string;
          id?: string;
          is_active?: boolean;
          joined_at?: string;
          left_at?: string | null;
          role?: string;
          user_id: string;
        };
        Update: {
          cohort_id?: string;
          id?: string;
          is_active?: boolean;
          joined_at?: string;
          left_at?: string | null;
          role?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "cohort_members_cohort_id_fkey"; columns: ["cohort_id"]; isOneToOne: false; referencedRelation: "cohorts"; referencedColumns: ["id"] }];
      };
      cohorts: {
        Row: {
          cohort_type: string;
          created_at: string;
          id: string;
          match_criteria: Json | null;
          max_members: number;
          name: string;
          status: string;
          updated_at: string;
        };
        Insert: {
          cohort_type?: string;
          created_at?: string;
          id?: string;
          match_criteria?: Json | null;
          max_members?: number;
          name: string;
          status?: string;
          updated_at?: string;
        };
        Update: {
          cohort_type?: string;
          created_at?: string;
          id?: string;
          match_criteria?: Json | null;
          max_members?: number;
          name?: string;
          status?: string;
          updated_at?: string;
        };
        Relationships: [];
      };
      communities: {
        Row: {
          id: string;
          is_sponsored: boolean;
          parent_community_id: string | null;
          tier_required: number;
        };
        Insert: {
          id?: string;
          is_sponsored?: boolean;
          parent_community_id?: string | null;
          tier_required?: number;
        };
        Update: {
          id?: string;
          is_sponsored?: boolean;
          parent_community_id?: string | null;
          tier_required?: number;
        };
        Relationships: [{ foreignKeyName: "communities_parent_community_id_fkey"; columns: ["parent_community_id"]; isOneToOne: false; referencedRelation: "communities"; referencedColumns: ["id"] }];
      };
      community_profiles: {
        Row: {
          achievements: string[];
          avatar_url: string | null;
          bio: string;
          created_at: string;
          display_name: string;
          id: string;
          industry: string | null;
          stage: string | null;
          updated_at: string;
          user_id: string;
          visibility_settings: Json;
        };
        Insert: {
          achievements?: string[];
          avatar_url?: string | null;
          bio?: string;
          created_at?: string;
          display_name?: string;
          id?: string;
          industry?: string | null;
          stage?: string | null;
          updated_at?: string;
          user_id?: string;
          visibility_settings?: Json;
        };
        Update: {
          achievements?: string[];
          avatar_url?: string | null;
          bio?: string;
          created_at?: string;
          display_name?: string;
          id?: string;
          industry?: string | null;
          stage?: string | null;
          updated_at?: string;
          user_id?: string;
          visibility_settings?: Json;
        };
        Relationships: [];
      };
      consent_audit_log: {
        Row: {
          category: string;
          changed_at: string;
          id: string;
          ip_address: string | null;
          new_value: boolean;
          previous_value: boolean;
          text_version: string | null;
          user_agent: string | null;
          user_id: string | null;
        };
        Insert: {
          category: string;
          changed_at?: string;
          id?: string;
          ip_address?: string | null;
          new_value: boolean;
          previous_value: boolean;
          text_version?: string | null;
          user_agent?: string | null;
          user_id?: string | null;
        };
        Update: {
          category?: string;
          changed_at?: string;
          id?: string;
          ip_address?: string | null;
          new_value?: boolean;
          previous_value?: boolean;
          text_version?: string | null;
          user_agent?: string | null;
          user_id?: string | null;
        };
        Relationships: [];
      };
      consent_preferences: {
        Row: {
          category: string;
          enabled: boolean;
          id: string;
          text_version: string | null;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          category: string;
          enabled?: boolean;
          id?: string;
          text_version?: string | null;
          updated_at?: string;
          user_id?: string;
        };
        Update: {
          category?: string;
          enabled?: boolean;
          id?: string;
          text_version?: string | null;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [];
      };
      directory_entries: {
        Row: {
          achievements: string[] | null;
          avatar_url: string | null;
          bio: string | null;
          display_name: string | null;
          hides_nothing: boolean;
          industry: string | null;
          is_automatic: boolean;
          is_listed: boolean;
          stage: string | null;
          user_id: string;
        };
        Insert: {
          achievements?: string[] | null;
          avatar_url?: string | null;
          bio?: string | null;
          display_name?: string | null;
          hides_nothing?: boolean;
          industry?: string | null;
          is_automatic?: boolean;
          is_listed?: boolean;
          stage?: string | null;
          user_id: string;
        };
        Update: {
          achievements?: string[] | null;
          avatar_url?: string | null;
          bio?: string | null;
          display_name?: string | null;
          hides_nothing?: boolean;
          industry?: string | null;
          is_automatic?: boolean;
          is_listed?: boolean;
          stage?: string | null;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "directory_entries_user_id_fkey"; columns: ["user_id"]; isOneToOne: true; referencedRelation: "community_profiles"; referencedColumns: ["user_id"] }];
      };
      engagement_streaks: {
        Row: {
          current_streak: number;
          id: string;
          last_checkin_date: string | null;
          longest_streak: number;
          streak_started_at: string | null;
          total_checkins: number;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          current_streak?: number;
          id?: string;
          last_checkin_date?: string | null;
          longest_streak?: number;
          streak_started_at?: string | null;
          total_checkins?: number;
          updated_at?: string;
          user_id: string;
        };
        Update: {
          current_streak?: number;
          id?: string;
          last_checkin_date?: string | null;
          longest_streak?: number;
          streak_started_at?: string | null;
          total_checkins?: number;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [];
      };
      expert_listings: {
        Row: {
          created_at: string;
          description: string;
          expertise_type: string;
          id: string;
          is_active: boolean;
          title: string;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          description: string;
          expertise_type: string;
          id?: string;
          is_active?: boolean;
          title: string;
          updated_at?: string;
          user_id?: string;
        };
        Update: {
          created_at?: string;
          description?: string;
          expertise_type?: string;
          id?: string;
          is_active?: boolean;
          title?: string;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [];
      };
      founder_connections: {
        Row: {
          blocked_by: string[];
          created_at: string;
          declined_at: string | null;
          id: string;
          recipient_id: string;
          requester_id: string;
          source: string;
          status: string;
          updated_at: string;
        };
        Insert: {
          blocked_by?: string[];
          created_at?: string;
          declined_at?: string | null;
          id?: string;
          recipient_id: string;
          requester_id?: string;
          source?: string;
          status?: string;
          updated_at?: string;
        };
        Update: {
          blocked_by?: string[];
          created_at?: string;
          declined_at?: string | null;
          id?: string;
          recipient_id?: string;
          requester_id?: string;
          source?: string;
          status?: string;
          updated_at?: string;
        };
        Relationships: [];
      };
      founder_messages: {
        Row: {
          content: string;
          created_at: string;
          id: string;
          is_fred_facilitated: boolean;
          is_read: boolean;
          metadata: Json | null;
          recipient_id: string;
          sender_id: string;
        };
        Insert: {
          content: string;
          created_at?: string;
          id?: string;
          is_fred_facilitated?: boolean;
          is_read?: boolean;
          metadata?: Json | null;
          recipient_id: string;
          sender_id?: string;
        };
        Update: {
          content?: string;
          created_at?: string;
          id?: string;
          is_fred_facilitated?: boolean;
          is_read?: boolean;
          metadata?: Json | null;
          recipient_id?: string;
          sender_id?: string;
        };
        Relationships: [];
      };
      investor_readiness_scores: {
        Row: {
          created_at: string;
          id: string;
          overall_score: number;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          id?: string;
          overall_score: number;
          user_id: string;
        };
        Update: {
          created_at?: string;
          id?: string;
          overall_score?: number;
          user_id?: string;
        };
        Relationships: [];
      };
      milestones: {
        Row: {
          id: string;
        };
        Insert: {
          id?: string;
        };
        Update: {
          id?: string;
        };
        Relationships: [];
      };
      profiles: {
        Row: {
          id: string;
          industry: string | null;
          stage: string | null;
        };
        Insert: {
          id: string;
          industry?: string | null;
          stage?: string | null;
        };
        Update: {
          id?: string;
          industry?: string | null;
          stage?: string | null;
        };
        Relationships: [];
      };
      quota_usage: {
        Row: {
          quota: string;
          resets_at: string;
          used: number;
          user_id: string;
        };
        Insert: {
          quota: string;
          resets_at: string;
          used: number;
          user_id: string;
        };
        Update: {
          quota?: string;
          resets_at?: string;
          used?: number;
          user_id?: string;
        };
        Relationships: [];
      };
      removed_content: {
        Row: {
          removed_at: string;
          target_id: string;
          target_type: string;
        };
        Insert: {
          removed_at?: string;
          target_id: string;
          target_type?: string;
        };
        Update: {
          removed_at?: string;
          target_id?: string;
          target_type?: string;
        };
        Relationships: [];
      };
      reputation_events: {
        Row: {
          created_at: string;
          event_type: string;
          id: string;
          metadata: Json | null;
          points: number;
          source_id: string | null;
          source_type: string | null;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          event_type: string;
          id?: string;
          metadata?: Json | null;
          points?: number;
          source_id?: string | null;
          source_type?: string | null;
          user_id: string;
        };
        Update: {
          created_at?: string;
          event_type?: string;
          id?: string;
          metadata?: Json | null;
          points?: number;
          source_id?: string | null;
          source_type?: string | null;
          user_id?: string;
        };
        Relationships: [];
      };
      social_feed_comments: {
        Row: {
          author_id: string;
          content: string;
          created_at: string;
          id: string;
          parent_comment_id: string | null;
          post_id: string;
          updated_at: string;
        };
        Insert: {
          author_id?: string;
          content: string;
          created_at?: string;
          id?: string;
          parent_comment_id?: string | null;
          post_id: string;
          updated_at?: string;
        };
        Update: {
          author_id?: string;
          content?: string;
          created_at?: string;
          id?: string;
          parent_comment_id?: string | null;
          post_id?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "social_feed_comments_parent_comment_id_fkey"; columns: ["parent_comment_id","post_id"]; isOneToOne: false; referencedRelation: "social_feed_comments"; referencedColumns: ["id","post_id"] }, { foreignKeyName: "social_feed_comments_post_id_fkey"; columns: ["post_id"]; isOneToOne: false; referencedRelation: "social_feed_posts"; referencedColumns: ["id"] }];
      };
      social_feed_posts: {
        Row: {
          author_id: string;
          comment_count: number;
          content: string;
          created_at: string;
          id: string;
          is_public: boolean;
          metadata: Json | null;
          milestone_id: string | null;
          post_type: string;
          reaction_count: number;
          title: string;
          updated_at: string;
          view_count: number;
        };
        Insert: {
          author_id?: string;
          comment_count?: number;
          content: string;
          created_at?: string;
          id?: string;
          is_public?: boolean;
          metadata?: Json | null;
          milestone_id?: string | null;
          post_type?: string;
          reaction_count?: number;
          title?: string;
          updated_at?: string;
          view_count?: number;
        };
        Update: {
          author_id?: string;
          comment_count?: number;
          content?: string;
          created_at?: string;
          id?: string;
          is_public?: boolean;
          metadata?: Json | null;
          milestone_id?: string | null;
          post_type?: string;
          reaction_count?: number;
          title?: string;
          updated_at?: string;
          view_count?: number;
        };
        Relationships: [{ foreignKeyName: "social_feed_posts_milestone_id_fkey"; columns: ["milestone_id"]; isOneToOne: false; referencedRelation: "milestones"; referencedColumns: ["id"] }];
      };
      social_feed_reactions: {
        Row: {
          created_at: string;
          id: string;
          post_id: string;
          reaction_type: string;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          id?: string;
          post_id: string;
          reaction_type?: string;
          user_id?: string;
        };
        Update: {
          created_at?: string;
          id?: string;
          post_id?: string;
          reaction_type?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "social_feed_reactions_post_id_fkey"; columns: ["post_id"]; isOneToOne: false; referencedRelation: "social_feed_posts"; referencedColumns: ["id"] }];
      };
      subcommunity_sponsors: {
        Row: {
          community_id: string;
          created_at: string;
          expires_at: string | null;
          id: string;
          is_active: boolean;
          is_featured: boolean;
          sponsor_logo_url: string | null;
          sponsor_name: string;
          sponsor_url: string | null;
          sponsor_user_id: string | null;
          started_at: string;
          updated_at: string;
        };
        Insert: {
          community_id: string;
          created_at?: string;
          expires_at?: string | null;
          id?: string;
          is_active?: boolean;
          is_featured?: boolean;
          sponsor_logo_url?: string | null;
          sponsor_name: string;
          sponsor_url?: string | null;
          sponsor_user_id?: string | null;
          started_at?: string;
          updated_at?: string;
        };
        Update: {
          community_id?: string;
          created_at?: string;
          expires_at?: string | null;
          id?: string;
          is_active?: boolean;
          is_featured?: boolean;
          sponsor_logo_url?: string | null;
          sponsor_name?: string;
          sponsor_url?: string | null;
          sponsor_user_id?: string | null;
          started_at?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "subcommunity_sponsors_community_id_fkey"; columns: ["community_id"]; isOneToOne: false; referencedRelation: "communities"; referencedColumns: ["id"] }];
      };
    };
    Views: {
      benchmark_industry_aggregates: {
        Row: {
          avg_irs_score: number | null;
          founder_count: number | null;
          industry: string | null;
          median_irs_score: number | null;
        };
        Relationships: [];
      };
      benchmark_stage_aggregates: {
        Row: {
          avg_irs_score: number | null;
          founder_count: number | null;
          median_irs_score: number | null;
          stage: string | null;
        };
        Relationships: [];
      };
      community_directory: {
        Row: {
          achievements: string[] | null;
          avatar_url: string | null;
          bio: string | null;
          display_name: string | null;
          hides_nothing: boolean | null;
          industry: string | null;
          stage: string | null;
          user_id: string | null;
        };
        Relationships: [];
      };
      irs_by_group: {
        Row: {
          average: number | null;
          contributors: number | null;
          industry: string | null;
          median: number | null;
          p25: number | null;
          p75: number | null;
          p90: number | null;
          released_at: string | null;
          stage: string | null;
        };
        Relationships: [];
      };
      member_names: {
        Row: {
          avatar_url: string | null;
          display_name: string | null;
          user_id: string | null;
        };
        Relationships: [];
      };
      reputation_leaderboard: {
        Row: {
          display_name: string | null;
          points: number | null;
          rank: number | null;
          user_id: string | null;
        };
        Relationships: [];
      };
    };
    Functions: {
      author: { Args: { "": Database["founders"]["Tables"]["social_feed_posts"]["Row"] }; Returns: Database["founders"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "social_feed_posts"; to: "member_names"; isOneToOne: true; isSetofReturn: true } } | { Args: { "": Database["founders"]["Tables"]["social_feed_comments"]["Row"] }; Returns: Database["founders"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "social_feed_comments"; to: "member_names"; isOneToOne: true; isSetofReturn: true } };
      benchmark_coverage: { Args: Record<never, never>; Returns: { stage: string; industry: string; reason: string; back_on: string }[] };
      benchmark_position: { Args: Record<never, never>; Returns: { stage: string; industry: string; position: string }[] };
      benchmark_shares: { Args: Record<never, never>; Returns: { stage: string; industry: string; share: number }[] };
      block_member: { Args: { member_id: string | null }; Returns: undefined };
      blocked_members: { Args: Record<never, never>; Returns: string[] };
      directory_points: { Args: { member_id: string | null }; Returns: number };
      directory_reputation: { Args: Record<never, never>; Returns: { user_id: string; points: number }[] };
      has_consent: { Args: { member_id: string | null; category: string | null }; Returns: boolean };
      inbox: { Args: { member_id?: string | null; before_id?: string | null; page_size?: number | null }; Returns: Database["founders"]["Tables"]["founder_messages"]["Row"][]; SetofOptions: { from: "*"; to: "founder_messages"; isOneToOne: false; isSetofReturn: true } };
      is_own_post: { Args: { post_id: string | null }; Returns: boolean };
      mark_messages_read: { Args: { sender_id: string | null }; Returns: number };
      may_read_post: { Args: { post_id: string | null }; Returns: boolean };
      member: { Args: { "": Database["founders"]["Tables"]["cohort_members"]["Row"] }; Returns: Database["founders"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "cohort_members"; to: "member_names"; isOneToOne: true; isSetofReturn: true } } | { Args: { "": Database["founders"]["Tables"]["social_feed_reactions"]["Row"] }; Returns: Database["founders"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "social_feed_reactions"; to: "member_names"; isOneToOne: true; isSetofReturn: true } } | { Args: { "": Database["founders"]["Tables"]["expert_listings"]["Row"] }; Returns: Database["founders"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "expert_listings"; to: "member_names"; isOneToOne: true; isSetofReturn: true } };
      member_words: { Args: { display_name: string | null; bio: string | null; achievements: string[] | null }; Returns: string };
      my_cohorts: { Args: Record<never, never>; Returns: string[] };
      recipient: { Args: { "": Database["founders"]["Tables"]["founder_connections"]["Row"] }; Returns: Database["founders"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "founder_connections"; to: "member_names"; isOneToOne: true; isSetofReturn: true } } | { Args: { "": Database["founders"]["Tables"]["founder_messages"]["Row"] }; Returns: Database["founders"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "founder_messages"; to: "member_names"; isOneToOne: true; isSetofReturn: true } };
      record_checkin: { Args: { day?: string | null }; Returns: Database["founders"]["Tables"]["engagement_streaks"]["Row"]; SetofOptions: { from: "*"; to: "engagement_streaks"; isOneToOne: true; isSetofReturn: false } };
      refresh_benchmark_aggregates: { Args: Record<never, never>; Returns: undefined };
      reputation_total: { Args: { member_id?: string | null }; Returns: number };
      request_connection: { Args: { member_id: string | null; source?: string | null }; Returns: Database["founders"]["Tables"]["founder_connections"]["Row"]; SetofOptions: { from: "*"; to: "founder_connections"; isOneToOne: true; isSetofReturn: false } };
      requester: { Args: { "": Database["founders"]["Tables"]["founder_connections"]["Row"] }; Returns: Database["founders"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "founder_connections"; to: "member_names"; isOneToOne: true; isSetofReturn: true } };
      search_members: { Args: { query: string | null; page_size?: number | null }; Returns: Database["founders"]["Views"]["community_directory"]["Row"][]; SetofOptions: { from: "*"; to: "community_directory"; isOneToOne: false; isSetofReturn: true } };
      sender: { Args: { "": Database["founders"]["Tables"]["founder_messages"]["Row"] }; Returns: Database["founders"]["Views"]["member_names"]["Row"]; SetofOptions: { from: "founder_messages"; to: "member_names"; isOneToOne: true; isSetofReturn: true } };
      shows_posts: { Args: { author_id: string | null }; Returns: boolean };
      unblock_member: { Args: { member_id: string | null }; Returns: boolean };
    };
    Enums: Record<never, never>;
    CompositeTypes: Record<never, never>;
  };
  linkup: {
    Tables: {
      activity_catalogue: {
        Row: {
          activity_key: string;
          created_at: string;
          display_name: string;
          updated_at: string;
        };
        Insert: {
          activity_key: string;
          created_at?: string;
          display_name: string;
          updated_at?: string;
        };
        Update: {
          activity_key?: string;
          created_at?: string;
          display_name?: string;
          updated_at?: string;
        };
        Relationships: [];
      };
      additional_stripe_customers: {
        Row: {
          created_at: string;
          id: string;
          stripe_customer_id: string;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          id?: string;
          stripe_customer_id: string;
          user_id: string;
        };
        Update: {
          created_at?: string;
          id?: string;
          stripe_customer_id?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "additional_stripe_customers_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      admin_audit_log: {
        Row: {
          action: string;
          admin_user_id: string | null;
          created_at: string;
          id: string;
          payload: Json | null;
          reason: string | null;
          target_id: string | null;
          target_type: string;
        };
        Insert: {
          action: string;
          admin_user_id?: string | null;
          created_at?: string;
          id?: string;
          payload?: Json | null;
          reason?: string | null;
          target_id?: string | null;
          target_type: string;
        };
        Update: {
          action?: string;
          admin_user_id?: string | null;
          created_at?: string;
          id?: string;
          payload?: Json | null;
          reason?: string | null;
          target_id?: string | null;
          target_type?: string;
        };
        Relationships: [];
      };
      admin_users: {
        Row: {
          created_at: string;
          email: string;
          id: string;
          role: string;
          updated_at: string;
        };
        Insert: {
          created_at?: string;
          email: string;
          id?: string;
          role: string;
          updated_at?: string;
        };
        Update: {
          created_at?: string;
          email?: string;
          id?: string;
          role?: string;
          updated_at?: string;
        };
        Relationships: [];
      };
      auth_user_map: {
        Row: {
          auth_user_id: string;
          created_at: string;
          user_id: string;
        };
        Insert: {
          auth_user_id: string;
          created_at?: string;
          user_id: string;
        };
        Update: {
          auth_user_id?: string;
          created_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "auth_user_map_user_id_fkey"; columns: ["user_id"]; isOneToOne: true; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      contact_exchange_choices: {
        Row: {
          choice: boolean;
          chooser_user_id: string;
          created_at: string;
          id: string;
          linkup_id: string;
          target_user_id: string;
          updated_at: string;
        };
        Insert: {
          choice: boolean;
          chooser_user_id?: string;
          created_at?: string;
          id?: string;
          linkup_id: string;
          target_user_id: string;
          updated_at?: string;
        };
        Update: {
          choice?: boolean;
          chooser_user_id?: string;
          created_at?: string;
          id?: string;
          linkup_id?: string;
          target_user_id?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "contact_exchange_choices_chooser_user_id_fkey"; columns: ["chooser_user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }, { foreignKeyName: "contact_exchange_choices_linkup_id_fkey"; columns: ["linkup_id"]; isOneToOne: false; referencedRelation: "linkups"; referencedColumns: ["id"] }, { foreignKeyName: "contact_exchange_choices_target_user_id_fkey"; columns: ["target_user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      contact_exchanges: {
        Row: {
          created_at: string;
          id: string;
          linkup_id: string;
          revealed_at: string;
          updated_at: string;
          user_a_id: string;
          user_b_id: string;
        };
        Insert: {
          created_at?: string;
          id?: string;
          linkup_id: string;
          revealed_at?: string;
          updated_at?: string;
          user_a_id: string;
          user_b_id: string;
        };
        Update: {
          created_at?: string;
          id?: string;
          linkup_id?: string;
          revealed_at?: string;
          updated_at?: string;
          user_a_id?: string;
          user_b_id?: string;
        };
        Relationships: [{ foreignKeyName: "contact_exchanges_linkup_id_fkey"; columns: ["linkup_id"]; isOneToOne: false; referencedRelation: "linkups"; referencedColumns: ["id"] }, { foreignKeyName: "contact_exchanges_user_a_id_fkey"; columns: ["user_a_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      conversation_sessions: {
        Row: {
          created_at: string;
          expires_at: string | null;
          id: string;
          last_inbound_message_sid: string | null;
          mode: "idle" | "interviewing" | "linkup_forming" | "awaiting_invite_reply" | "safety_hold";
          state_token: string;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          expires_at?: string | null;
          id?: string;
          last_inbound_message_sid?: string | null;
          mode?: "idle" | "interviewing" | "linkup_forming" | "awaiting_invite_reply" | "safety_hold";
          state_token?: string;
          updated_at?: string;
          user_id: string;
        };
        Update: {
          created_at?: string;
          expires_at?: string | null;
          id?: string;
          last_inbound_message_sid?: string | null;
          mode?: "idle" | "interviewing" | "linkup_forming" | "awaiting_invite_reply" | "safety_hold";
          state_token?: string;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "conversation_sessions_user_id_fkey"; columns: ["user_id"]; isOneToOne: true; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      domain_events: {
        Row: {
          correlation_id: string | null;
          created_at: string;
          entity_id: string;
          entity_type: string;
          event_type: string;
          from_state: string | null;
          id: string;
          idempotency_key: string | null;
          payload: Json;
          to_state: string | null;
        };
        Insert: {
          correlation_id?: string | null;
          created_at?: string;
          entity_id: string;
          entity_type: string;
          event_type: string;
          from_state?: string | null;
          id?: string;
          idempotency_key?: string | null;
          payload?: Json;
          to_state?: string | null;
        };
        Update: {
          correlation_id?: string | null;
          created_at?: string;
          entity_id?: string;
          entity_type?: string;
          event_type?: string;
          from_state?: string | null;
          id?: string;
          idempotency_key?: string | null;
          payload?: Json;
          to_state?: string | null;
        };
        Relationships: [];
      };
      entitlements: {
        Row: {
          created_at: string;
          effective_at: string;
          eligible_to_initiate: boolean;
          eligible_to_participate: boolean;
          expires_at: string | null;
          id: string;
          source: string;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          effective_at?: string;
          eligible_to_initiate?: boolean;
          eligible_to_participate?: boolean;
          expires_at?: string | null;
          id?: string;
          source?: string;
          updated_at?: string;
          user_id: string;
        };
        Update: {
          created_at?: string;
          effective_at?: string;
          eligible_to_initiate?: boolean;
          eligible_to_participate?: boolean;
          expires_at?: string | null;
          id?: string;
          source?: string;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "entitlements_user_id_fkey"; columns: ["user_id"]; isOneToOne: true; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      linkup_invite_explanations: {
        Row: {
          explainability: Json;
          invite_id: string;
        };
        Insert: {
          explainability: Json;
          invite_id: string;
        };
        Update: {
          explainability?: Json;
          invite_id?: string;
        };
        Relationships: [{ foreignKeyName: "linkup_invite_explanations_invite_id_fkey"; columns: ["invite_id"]; isOneToOne: true; referencedRelation: "linkup_invites"; referencedColumns: ["id"] }];
      };
      linkup_invites: {
        Row: {
          closed_at: string | null;
          created_at: string;
          expires_at: string | null;
          explainability: Json;
          id: string;
          idempotency_key: string;
          invited_user_id: string;
          linkup_id: string;
          offered_at: string | null;
          offered_options: Json | null;
          responded_at: string | null;
          response_message_sid: string | null;
          selected_option: string | null;
          sent_at: string | null;
          state: "pending" | "accepted" | "declined" | "expired" | "closed";
          updated_at: string;
          waitlisted_at: string | null;
        };
        Insert: {
          closed_at?: string | null;
          created_at?: string;
          expires_at?: string | null;
          explainability?: Json;
          id?: string;
          idempotency_key: string;
          invited_user_id: string;
          linkup_id: string;
          offered_at?: string | null;
          offered_options?: Json | null;
          responded_at?: string | null;
          response_message_sid?: string | null;
          selected_option?: string | null;
          sent_at?: string | null;
          state?: "pending" | "accepted" | "declined" | "expired" | "closed";
          updated_at?: string;
          waitlisted_at?: string | null;
        };
        Update: {
          closed_at?: string | null;
          created_at?: string;
          expires_at?: string | null;
          explainability?: Json;
          id?: string;
          idempotency_key?: string;
          invited_user_id?: string;
          linkup_id?: string;
          offered_at?: string | null;
          offered_options?: Json | null;
          responded_at?: string | null;
          response_message_sid?: string | null;
          selected_option?: string | null;
          sent_at?: string | null;
          state?: "pending" | "accepted" | "declined" | "expired" | "closed";
          updated_at?: string;
          waitlisted_at?: string | null;
        };
        Relationships: [{ foreignKeyName: "linkup_invites_invited_user_id_fkey"; columns: ["invited_user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }, { foreignKeyName: "linkup_invites_linkup_id_fkey"; columns: ["linkup_id"]; isOneToOne: false; referencedRelation: "linkups"; referencedColumns: ["id"] }];
      };
      linkup_outcomes: {
        Row: {
          attendance_response: string | null;
          created_at: string;
          do_again: boolean | null;
          feedback: string | null;
          id: string;
          linkup_id: string;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          attendance_response?: string | null;
          created_at?: string;
          do_again?: boolean | null;
          feedback?: string | null;
          id?: string;
          linkup_id: string;
          updated_at?: string;
          user_id?: string;
        };
        Update: {
          attendance_response?: string | null;
          created_at?: string;
          do_again?: boolean | null;
          feedback?: string | null;
          id?: string;
          linkup_id?: string;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "linkup_outcomes_linkup_id_fkey"; columns: ["linkup_id"]; isOneToOne: false; referencedRelation: "linkups"; referencedColumns: ["id"] }, { foreignKeyName: "linkup_outcomes_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      linkup_participants: {
        Row: {
          created_at: string;
          id: string;
          joined_at: string;
          left_at: string | null;
          linkup_id: string;
          role: string;
          status: string;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          id?: string;
          joined_at?: string;
          left_at?: string | null;
          linkup_id: string;
          role: string;
          status?: string;
          updated_at?: string;
          user_id: string;
        };
        Update: {
          created_at?: string;
          id?: string;
          joined_at?: string;
          left_at?: string | null;
          linkup_id?: string;
          role?: string;
          status?: string;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "linkup_participants_linkup_id_fkey"; columns: ["linkup_id"]; isOneToOne: false; referencedRelation: "linkups"; referencedColumns: ["id"] }, { foreignKeyName: "linkup_participants_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      linkup_reminders: {
        Row: {
          created_at: string;
          id: string;
          idempotency_key: string;
          linkup_id: string;
          reminder_type: string;
          scheduled_for: string;
          sent_at: string | null;
          status: string;
          updated_at: string;
          user_id: string | null;
        };
        Insert: {
          created_at?: string;
          id?: string;
          idempotency_key: string;
          linkup_id: string;
          reminder_type: string;
          scheduled_for: string;
          sent_at?: string | null;
          status?: string;
          updated_at?: string;
          user_id?: string | null;
        };
        Update: {
          created_at?: string;
          id?: string;
          idempotency_key?: string;
          linkup_id?: string;
          reminder_type?: string;
          scheduled_for?: string;
          sent_at?: string | null;
          status?: string;
          updated_at?: string;
          user_id?: string | null;
        };
        Relationships: [{ foreignKeyName: "linkup_reminders_linkup_id_fkey"; columns: ["linkup_id"]; isOneToOne: false; referencedRelation: "linkups"; referencedColumns: ["id"] }, { foreignKeyName: "linkup_reminders_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      linkups: {
        Row: {
          acceptance_window_ends_at: string | null;
          brief: Json;
          canceled_reason: string | null;
          correlation_id: string | null;
          created_at: string;
          event_time: string | null;
          id: string;
          initiator_user_id: string;
          linkup_create_key: string;
          lock_version: number;
          locked_at: string | null;
          max_size: number;
          min_size: number;
          region_id: string;
          state: "draft" | "broadcasting" | "locked" | "completed" | "expired" | "canceled";
          updated_at: string;
          venue: Json | null;
        };
        Insert: {
          acceptance_window_ends_at?: string | null;
          brief: Json;
          canceled_reason?: string | null;
          correlation_id?: string | null;
          created_at?: string;
          event_time?: string | null;
          id?: string;
          initiator_user_id: string;
          linkup_create_key: string;
          lock_version?: number;
          locked_at?: string | null;
          max_size?: number;
          min_size?: number;
          region_id: string;
          state?: "draft" | "broadcasting" | "locked" | "completed" | "expired" | "canceled";
          updated_at?: string;
          venue?: Json | null;
        };
        Update: {
          acceptance_window_ends_at?: string | null;
          brief?: Json;
          canceled_reason?: string | null;
          correlation_id?: string | null;
          created_at?: string;
          event_time?: string | null;
          id?: string;
          initiator_user_id?: string;
          linkup_create_key?: string;
          lock_version?: number;
          locked_at?: string | null;
          max_size?: number;
          min_size?: number;
          region_id?: string;
          state?: "draft" | "broadcasting" | "locked" | "completed" | "expired" | "canceled";
          updated_at?: string;
          venue?: Json | null;
        };
        Relationships: [{ foreignKeyName: "linkups_initiator_user_id_fkey"; columns: ["initiator_user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }, { foreignKeyName: "linkups_region_id_fkey"; columns: ["region_id"]; isOneToOne: false; referencedRelation: "regions"; referencedColumns: ["id"] }];
      };
      magic_links: {
        Row: {
          consumed_at: string | null;
          created_at: string;
          expires_at: string;
          id: string;
          linkup_id: string | null;
          purpose: string;
          token_hash: string;
          user_id: string;
        };
        Insert: {
          consumed_at?: string | null;
          created_at?: string;
          expires_at: string;
          id?: string;
          linkup_id?: string | null;
          purpose: string;
          token_hash: string;
          user_id: string;
        };
        Update: {
          consumed_at?: string | null;
          created_at?: string;
          expires_at?: string;
          id?: string;
          linkup_id?: string | null;
          purpose?: string;
          token_hash?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "magic_links_linkup_id_fkey"; columns: ["linkup_id"]; isOneToOne: false; referencedRelation: "linkups"; referencedColumns: ["id"] }, { foreignKeyName: "magic_links_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      message_events: {
        Row: {
          correlation_id: string | null;
          created_at: string;
          event_type: string;
          id: string;
          payload: Json;
          user_id: string | null;
        };
        Insert: {
          correlation_id?: string | null;
          created_at?: string;
          event_type: string;
          id?: string;
          payload: Json;
          user_id?: string | null;
        };
        Update: {
          correlation_id?: string | null;
          created_at?: string;
          event_type?: string;
          id?: string;
          payload?: Json;
          user_id?: string | null;
        };
        Relationships: [];
      };
      otp_sessions: {
        Row: {
          attempts: number;
          created_at: string;
          expires_at: string;
          id: string;
          otp_hash: string;
          updated_at: string;
          user_id: string;
          verified_at: string | null;
        };
        Insert: {
          attempts?: number;
          created_at?: string;
          expires_at: string;
          id?: string;
          otp_hash: string;
          updated_at?: string;
          user_id: string;
          verified_at?: string | null;
        };
        Update: {
          attempts?: number;
          created_at?: string;
          expires_at?: string;
          id?: string;
          otp_hash?: string;
          updated_at?: string;
          user_id?: string;
          verified_at?: string | null;
        };
        Relationships: [{ foreignKeyName: "otp_sessions_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      profile_events: {
        Row: {
          correlation_id: string | null;
          created_at: string;
          event_type: string;
          id: string;
          idempotency_key: string;
          payload: Json;
          source: string;
          user_id: string;
        };
        Insert: {
          correlation_id?: string | null;
          created_at?: string;
          event_type: string;
          id?: string;
          idempotency_key: string;
          payload: Json;
          source: string;
          user_id: string;
        };
        Update: {
          correlation_id?: string | null;
          created_at?: string;
          event_type?: string;
          id?: string;
          idempotency_key?: string;
          payload?: Json;
          source?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "profile_events_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      profiles: {
        Row: {
          active_intent: Json | null;
          activity_patterns: Json;
          boundaries: Json;
          completed_at: string | null;
          created_at: string;
          fingerprint: Json;
          id: string;
          last_interview_step: string | null;
          preferences: Json;
          stale_at: string | null;
          state: "empty" | "partial" | "complete_mvp" | "complete_full" | "stale";
          updated_at: string;
          user_id: string;
        };
        Insert: {
          active_intent?: Json | null;
          activity_patterns?: Json;
          boundaries?: Json;
          completed_at?: string | null;
          created_at?: string;
          fingerprint?: Json;
          id?: string;
          last_interview_step?: string | null;
          preferences?: Json;
          stale_at?: string | null;
          state?: "empty" | "partial" | "complete_mvp" | "complete_full" | "stale";
          updated_at?: string;
          user_id?: string;
        };
        Update: {
          active_intent?: Json | null;
          activity_patterns?: Json;
          boundaries?: Json;
          completed_at?: string | null;
          created_at?: string;
          fingerprint?: Json;
          id?: string;
          last_interview_step?: string | null;
          preferences?: Json;
          stale_at?: string | null;
          state?: "empty" | "partial" | "complete_mvp" | "complete_full" | "stale";
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "profiles_user_id_fkey"; columns: ["user_id"]; isOneToOne: true; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      quota_usage: {
        Row: {
          quota: string;
          resets_at: string;
          used: number;
          user_id: string;
        };
        Insert: {
          quota: string;
          resets_at: string;
          used: number;
          user_id: string;
        };
        Update: {
          quota?: string;
          resets_at?: string;
          used?: number;
          user_id?: string;
        };
        Relationships: [];
      };
      region_memberships: {
        Row: {
          created_at: string;
          id: string;
          joined_at: string;
          region_id: string;
          released_at: string | null;
          status: string;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          id?: string;
          joined_at?: string;
          region_id: string;
          released_at?: string | null;
          status: string;
          updated_at?: string;
          user_id: string;
        };
        Update: {
          created_at?: string;
          id?: string;
          joined_at?: string;
          region_id?: string;
          released_at?: string | null;
          status?: string;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "region_memberships_region_id_fkey"; columns: ["region_id"]; isOneToOne: false; referencedRelation: "regions"; referencedColumns: ["id"] }, { foreignKeyName: "region_memberships_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      regions: {
        Row: {
          created_at: string;
          display_name: string;
          geometry: Json;
          id: string;
          rules: Json;
          slug: string;
          state: "open" | "waitlisted" | "closed";
          updated_at: string;
        };
        Insert: {
          created_at?: string;
          display_name: string;
          geometry: Json;
          id?: string;
          rules?: Json;
          slug: string;
          state?: "open" | "waitlisted" | "closed";
          updated_at?: string;
        };
        Update: {
          created_at?: string;
          display_name?: string;
          geometry?: Json;
          id?: string;
          rules?: Json;
          slug?: string;
          state?: "open" | "waitlisted" | "closed";
          updated_at?: string;
        };
        Relationships: [];
      };
      safety_holds: {
        Row: {
          applied_at: string | null;
          applied_by_admin: string | null;
          cleared_at: string | null;
          created_at: string;
          expires_at: string | null;
          id: string;
          reason: string | null;
          state: "none" | "soft_hold" | "hard_hold";
          updated_at: string;
          user_id: string;
        };
        Insert: {
          applied_at?: string | null;
          applied_by_admin?: string | null;
          cleared_at?: string | null;
          created_at?: string;
          expires_at?: string | null;
          id?: string;
          reason?: string | null;
          state?: "none" | "soft_hold" | "hard_hold";
          updated_at?: string;
          user_id: string;
        };
        Update: {
          applied_at?: string | null;
          applied_by_admin?: string | null;
          cleared_at?: string | null;
          created_at?: string;
          expires_at?: string | null;
          id?: string;
          reason?: string | null;
          state?: "none" | "soft_hold" | "hard_hold";
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "safety_holds_applied_by_admin_fkey"; columns: ["applied_by_admin"]; isOneToOne: false; referencedRelation: "admin_users"; referencedColumns: ["id"] }, { foreignKeyName: "safety_holds_user_id_fkey"; columns: ["user_id"]; isOneToOne: true; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      safety_incidents: {
        Row: {
          created_at: string;
          details: Json;
          id: string;
          incident_type: string;
          reporter_phone_hash: string | null;
          reporter_user_id: string | null;
          severity: number;
          status: string;
          updated_at: string;
          user_id: string | null;
        };
        Insert: {
          created_at?: string;
          details?: Json;
          id?: string;
          incident_type: string;
          reporter_phone_hash?: string | null;
          reporter_user_id?: string | null;
          severity: number;
          status?: string;
          updated_at?: string;
          user_id?: string | null;
        };
        Update: {
          created_at?: string;
          details?: Json;
          id?: string;
          incident_type?: string;
          reporter_phone_hash?: string | null;
          reporter_user_id?: string | null;
          severity?: number;
          status?: string;
          updated_at?: string;
          user_id?: string | null;
        };
        Relationships: [{ foreignKeyName: "safety_incidents_reporter_user_id_fkey"; columns: ["reporter_user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }, { foreignKeyName: "safety_incidents_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      safety_reports: {
        Row: {
          created_at: string;
          details: Json;
          id: string;
          report_type: string;
          reported_user_id: string | null;
          reporter_phone_hash: string | null;
          reporter_user_id: string | null;
          status: string;
          updated_at: string;
        };
        Insert: {
          created_at?: string;
          details?: Json;
          id?: string;
          report_type: string;
          reported_user_id?: string | null;
          reporter_phone_hash?: string | null;
          reporter_user_id?: string | null;
          status?: string;
          updated_at?: string;
        };
        Update: {
          created_at?: string;
          details?: Json;
          id?: string;
          report_type?: string;
          reported_user_id?: string | null;
          reporter_phone_hash?: string | null;
          reporter_user_id?: string | null;
          status?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "safety_reports_reported_user_id_fkey"; columns: ["reported_user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }, { foreignKeyName: "safety_reports_reporter_user_id_fkey"; columns: ["reporter_user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      sms_messages: {
        Row: {
          body_ciphertext: string | null;
          body_iv: string | null;
          body_tag: string | null;
          correlation_id: string | null;
          created_at: string;
          direction: string;
          from_e164: string;
          id: string;
          key_version: number;
          last_status_at: string | null;
          media_count: number;
          status: string | null;
          to_e164: string;
          twilio_message_sid: string;
          updated_at: string;
          user_id: string | null;
        };
        Insert: {
          body_ciphertext?: string | null;
          body_iv?: string | null;
          body_tag?: string | null;
          correlation_id?: string | null;
          created_at?: string;
          direction: string;
          from_e164: string;
          id?: string;
          key_version?: number;
          last_status_at?: string | null;
          media_count?: number;
          status?: string | null;
          to_e164: string;
          twilio_message_sid: string;
          updated_at?: string;
          user_id?: string | null;
        };
        Update: {
          body_ciphertext?: string | null;
          body_iv?: string | null;
          body_tag?: string | null;
          correlation_id?: string | null;
          created_at?: string;
          direction?: string;
          from_e164?: string;
          id?: string;
          key_version?: number;
          last_status_at?: string | null;
          media_count?: number;
          status?: string | null;
          to_e164?: string;
          twilio_message_sid?: string;
          updated_at?: string;
          user_id?: string | null;
        };
        Relationships: [{ foreignKeyName: "sms_messages_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      sms_outbound_jobs: {
        Row: {
          attempts: number;
          available_at: string;
          body_ciphertext: string | null;
          body_iv: string | null;
          body_tag: string | null;
          correlation_id: string | null;
          created_at: string;
          expires_at: string | null;
          id: string;
          idempotency_key: string;
          key_version: number;
          last_error: string | null;
          purpose: string;
          status: string;
          to_e164: string;
          twilio_message_sid: string | null;
          updated_at: string;
          user_id: string | null;
        };
        Insert: {
          attempts?: number;
          available_at?: string;
          body_ciphertext?: string | null;
          body_iv?: string | null;
          body_tag?: string | null;
          correlation_id?: string | null;
          created_at?: string;
          expires_at?: string | null;
          id?: string;
          idempotency_key: string;
          key_version?: number;
          last_error?: string | null;
          purpose: string;
          status?: string;
          to_e164: string;
          twilio_message_sid?: string | null;
          updated_at?: string;
          user_id?: string | null;
        };
        Update: {
          attempts?: number;
          available_at?: string;
          body_ciphertext?: string | null;
          body_iv?: string | null;
          body_tag?: string | null;
          correlation_id?: string | null;
          created_at?: string;
          expires_at?: string | null;
          id?: string;
          idempotency_key?: string;
          key_version?: number;
          last_error?: string | null;
          purpose?: string;
          status?: string;
          to_e164?: string;
          twilio_message_sid?: string | null;
          updated_at?: string;
          user_id?: string | null;
        };
        Relationships: [{ foreignKeyName: "sms_outbound_jobs_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      stripe_customers: {
        Row: {
          created_at: string;
          id: string;
          stripe_customer_id: string;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          created_at?: string;
          id?: string;
          stripe_customer_id: string;
          updated_at?: string;
          user_id: string;
        };
        Update: {
          created_at?: string;
          id?: string;
          stripe_customer_id?: string;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "stripe_customers_user_id_fkey"; columns: ["user_id"]; isOneToOne: true; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      stripe_events: {
        Row: {
          event_type: string;
          id: string;
          payload: Json;
          processed_at: string | null;
          processing_error: string | null;
          received_at: string;
          stripe_event_id: string;
        };
        Insert: {
          event_type: string;
          id?: string;
          payload: Json;
          processed_at?: string | null;
          processing_error?: string | null;
          received_at?: string;
          stripe_event_id: string;
        };
        Update: {
          event_type?: string;
          id?: string;
          payload?: Json;
          processed_at?: string | null;
          processing_error?: string | null;
          received_at?: string;
          stripe_event_id?: string;
        };
        Relationships: [];
      };
      subscriptions: {
        Row: {
          cancel_at: string | null;
          cancel_at_period_end: boolean;
          created_at: string;
          current_period_end: string | null;
          grace_until: string | null;
          id: string;
          last_stripe_event_id: string | null;
          state: "none" | "trialing" | "active" | "past_due" | "canceled" | "unpaid";
          stripe_subscription_id: string | null;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          cancel_at?: string | null;
          cancel_at_period_end?: boolean;
          created_at?: string;
          current_period_end?: string | null;
          grace_until?: string | null;
          id?: string;
          last_stripe_event_id?: string | null;
          state?: "none" | "trialing" | "active" | "past_due" | "canceled" | "unpaid";
          stripe_subscription_id?: string | null;
          updated_at?: string;
          user_id: string;
        };
        Update: {
          cancel_at?: string | null;
          cancel_at_period_end?: boolean;
          created_at?: string;
          current_period_end?: string | null;
          grace_until?: string | null;
          id?: string;
          last_stripe_event_id?: string | null;
          state?: "none" | "trialing" | "active" | "past_due" | "canceled" | "unpaid";
          stripe_subscription_id?: string | null;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "subscriptions_user_id_fkey"; columns: ["user_id"]; isOneToOne: true; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      user_blocks: {
        Row: {
          blocked_user_id: string;
          blocker_user_id: string;
          created_at: string;
          id: string;
        };
        Insert: {
          blocked_user_id: string;
          blocker_user_id?: string;
          created_at?: string;
          id?: string;
        };
        Update: {
          blocked_user_id?: string;
          blocker_user_id?: string;
          created_at?: string;
          id?: string;
        };
        Relationships: [{ foreignKeyName: "user_blocks_blocked_user_id_fkey"; columns: ["blocked_user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }, { foreignKeyName: "user_blocks_blocker_user_id_fkey"; columns: ["blocker_user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      user_strikes: {
        Row: {
          created_at: string;
          id: string;
          points: number;
          reason: string | null;
          strike_type: string;
          user_id: string;
          window_end: string;
          window_start: string;
        };
        Insert: {
          created_at?: string;
          id?: string;
          points: number;
          reason?: string | null;
          strike_type: string;
          user_id: string;
          window_end: string;
          window_start: string;
        };
        Update: {
          created_at?: string;
          id?: string;
          points?: number;
          reason?: string | null;
          strike_type?: string;
          user_id?: string;
          window_end?: string;
          window_start?: string;
        };
        Relationships: [{ foreignKeyName: "user_strikes_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "users"; referencedColumns: ["id"] }];
      };
      users: {
        Row: {
          age_consent: boolean;
          birthday: string;
          created_at: string;
          deleted_at: string | null;
          email: string | null;
          first_name: string;
          id: string;
          last_name: string;
          phone_e164: string;
          phone_hash: string;
          privacy_consent: boolean;
          region_id: string | null;
          sms_consent: boolean;
          state: "unverified" | "verified" | "interviewing" | "active" | "suspended" | "deleted";
          suspended_at: string | null;
          terms_consent: boolean;
          updated_at: string;
        };
        Insert: {
          age_consent: boolean;
          birthday: string;
          created_at?: string;
          deleted_at?: string | null;
          email?: string | null;
          first_name: string;
          id?: string;
          last_name: string;
          phone_e164: string;
          phone_hash: string;
          privacy_consent: boolean;
          region_id?: string | null;
          sms_consent: boolean;
          state?: "unverified" | "verified" | "interviewing" | "active" | "suspended" | "deleted";
          suspended_at?: string | null;
          terms_consent: boolean;
          updated_at?: string;
        };
        Update: {
          age_consent?: boolean;
          birthday?: string;
          created_at?: string;
          deleted_at?: string | null;
          email?: string | null;
          first_name?: string;
          id?: string;
          last_name?: string;
          phone_e164?: string;
          phone_hash?: string;
          privacy_consent?: boolean;
          region_id?: string | null;
          sms_consent?: boolean;
          state?: "unverified" | "verified" | "interviewing" | "active" | "suspended" | "deleted";
          suspended_at?: string | null;
          terms_consent?: boolean;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "users_region_id_fkey"; columns: ["region_id"]; isOneToOne: false; referencedRelation: "regions"; referencedColumns: ["id"] }];
      };
    };
    Views: {
      met_people: {
        Row: {
          first_name: string | null;
          linkup_id: string | null;
          user_id: string | null;
        };
        Relationships: [];
      };
      my_contacts: {
        Row: {
          first_name: string | null;
          last_name: string | null;
          phone_e164: string | null;
          revealed_at: string | null;
          user_id: string | null;
        };
        Relationships: [];
      };
      my_group: {
        Row: {
          first_name: string | null;
          linkup_id: string | null;
          role: string | null;
          status: string | null;
          user_id: string | null;
        };
        Relationships: [];
      };
    };
    Functions: {
      accept_invite: { Args: { invite_id: string | null; selected_option?: string | null; response_message_sid?: string | null }; Returns: "pending" | "accepted" | "declined" | "expired" | "closed" };
      acts_as_owner: { Args: { relation: string | null }; Returns: boolean };
      backfill_progress: { Args: { name: string | null }; Returns: { chunks: number; rows: number; resume_token: string; finished: boolean; recorded_at: string }[] };
      broadcast: { Args: { linkup_id: string | null; acceptance_window_ends_at?: string | null }; Returns: number };
      cancel: { Args: { linkup_id: string | null; reason?: string | null }; Returns: Database["linkup"]["Tables"]["linkups"]["Row"]; SetofOptions: { from: "*"; to: "linkups"; isOneToOne: true; isSetofReturn: false } };
      claim_sms_jobs: { Args: { how_many: number | null; at?: string | null }; Returns: Database["linkup"]["Tables"]["sms_outbound_jobs"]["Row"][]; SetofOptions: { from: "*"; to: "sms_outbound_jobs"; isOneToOne: false; isSetofReturn: true } };
      complete: { Args: { linkup_id: string | null; at?: string | null }; Returns: Database["linkup"]["Tables"]["linkups"]["Row"]; SetofOptions: { from: "*"; to: "linkups"; isOneToOne: true; isSetofReturn: false } };
      consume_magic_link: { Args: { token_hash: string | null; purpose: string | null }; Returns: { user_id: string; linkup_id: string }[] };
      create_linkup: { Args: { initiator_user_id: string | null; region_id: string | null; brief: Json | null; linkup_create_key: string | null; event_time?: string | null; acceptance_window_ends_at?: string | null; venue?: Json | null; correlation_id?: string | null }; Returns: Database["linkup"]["Tables"]["linkups"]["Row"]; SetofOptions: { from: "*"; to: "linkups"; isOneToOne: true; isSetofReturn: false } };
      current_admin_id: { Args: Record<never, never>; Returns: string };
      current_user_id: { Args: Record<never, never>; Returns: string };
      decline_invite: { Args: { invite_id: string | null; response_message_sid?: string | null }; Returns: "pending" | "accepted" | "declined" | "expired" | "closed" };
      delete_user: { Args: { user_id: string | null }; Returns: boolean };
      due_reminders: { Args: { how_many: number | null; at?: string | null }; Returns: Database["linkup"]["Tables"]["linkup_reminders"]["Row"][]; SetofOptions: { from: "*"; to: "linkup_reminders"; isOneToOne: false; isSetofReturn: true } };
      enqueue_sms: { Args: { idempotency_key: string | null; user_id: string | null; to_e164: string | null; purpose: string | null; body_ciphertext: string | null; body_iv: string | null; body_tag: string | null; key_version?: number | null; correlation_id?: string | null }; Returns: Database["linkup"]["Tables"]["sms_outbound_jobs"]["Row"]; SetofOptions: { from: "*"; to: "sms_outbound_jobs"; isOneToOne: true; isSetofReturn: false } };
      expire_due: { Args: { at?: string | null }; Returns: number };
      finish_sms_job: { Args: { job_id: string | null; attempt: number | null; message_sid?: string | null; failure?: string | null; at?: string | null; definite?: boolean | null }; Returns: boolean };
      ingest_sms: { Args: { message_sid: string | null; from_e164: string | null; to_e164: string | null; body_ciphertext: string | null; body_iv: string | null; body_tag: string | null; key_version?: number | null; media_count?: number | null; correlation_id?: string | null }; Returns: Database["linkup"]["Tables"]["sms_messages"]["Row"]; SetofOptions: { from: "*"; to: "sms_messages"; isOneToOne: true; isSetofReturn: false } };
      ingest_stripe_event: { Args: { event_id: string | null; event_type: string | null; payload: Json | null }; Returns: Database["linkup"]["Tables"]["stripe_events"]["Row"]; SetofOptions: { from: "*"; to: "stripe_events"; isOneToOne: true; isSetofReturn: false } };
      invite_filters: { Args: { user_id: string | null; region_id: string | null; present_ids: string[] | null }; Returns: Json };
      invite_user: { Args: { linkup_id: string | null; user_id: string | null; idempotency_key: string | null; offered_options?: Json | null; explainability?: Json | null; expires_at?: string | null }; Returns: Database["linkup"]["Tables"]["linkup_invites"]["Row"]; SetofOptions: { from: "*"; to: "linkup_invites"; isOneToOne: true; isSetofReturn: false } };
      is_blocked: { Args: { user_id: string | null; other_id: string | null }; Returns: boolean };
      is_on_hold: { Args: { user_id: string | null; at?: string | null }; Returns: boolean };
      is_service: { Args: Record<never, never>; Returns: boolean };
      leave: { Args: { linkup_id: string | null }; Returns: "pending" | "accepted" | "declined" | "expired" | "closed" };
      link_stripe_customer: { Args: { user_id: string | null; stripe_customer_id: string | null }; Returns: undefined };
      lock_linkup: { Args: { linkup_id: string | null; expected_lock_version: number | null }; Returns: Database["linkup"]["Tables"]["linkups"]["Row"]; SetofOptions: { from: "*"; to: "linkups"; isOneToOne: true; isSetofReturn: false } };
      log_admin_action: { Args: { action: string | null; target_type: string | null; target_id?: string | null; reason?: string | null; payload?: Json | null }; Returns: string };
      my_exchange_ids: { Args: Record<never, never>; Returns: string[] };
      my_fellows: { Args: Record<never, never>; Returns: { user_id: string; first_name: string }[] };
      my_linkup_ids: { Args: Record<never, never>; Returns: string[] };
      my_shared_linkup_ids: { Args: Record<never, never>; Returns: string[] };
      phone_hash: { Args: { e164: string | null; pepper: string | null }; Returns: string };
      phone_of: { Args: { address: string | null }; Returns: string };
      present_user_ids: { Args: { linkup_id: string | null }; Returns: string[] };
      record_backfill: { Args: { name: string | null; chunk: number | null; resume_token: string | null; rows: number | null; finished?: boolean | null }; Returns: boolean };
      release_expired_holds: { Args: { at?: string | null }; Returns: number };
      request_correlation_id: { Args: Record<never, never>; Returns: string };
      require_self: { Args: { user_id: string | null }; Returns: undefined };
      retry_stripe_events: { Args: Record<never, never>; Returns: number };
      seed_linkup_examples: { Args: Record<never, never>; Returns: { regions: number; activities: number }[] };
      start_otp: { Args: { user_id: string | null; otp_hash: string | null; expires_at: string | null }; Returns: string };
      state_transitions: { Args: Record<never, never>; Returns: { entity: string; from_state: string; to_state: string }[] };
      users: { Args: { participant: Database["linkup"]["Tables"]["linkup_participants"]["Row"] }; Returns: Database["linkup"]["Tables"]["users"]["Row"]; SetofOptions: { from: "linkup_participants"; to: "users"; isOneToOne: true; isSetofReturn: true } } | { Args: { exchange: Database["linkup"]["Tables"]["contact_exchanges"]["Row"] }; Returns: Database["linkup"]["Tables"]["users"]["Row"]; SetofOptions: { from: "contact_exchanges"; to: "users"; isOneToOne: true; isSetofReturn: true } };
      valid_activity_patterns: { Args: { document: Json | null }; Returns: boolean };
      valid_boundaries: { Args: { document: Json | null }; Returns: boolean };
      valid_brief: { Args: { document: Json | null }; Returns: boolean };
      valid_fingerprint: { Args: { document: Json | null }; Returns: boolean };
      verify_otp: { Args: { user_id: string | null; otp_hash: string | null }; Returns: boolean };
    };
    Enums: {
      conversation_mode: "idle" | "interviewing" | "linkup_forming" | "awaiting_invite_reply" | "safety_hold";
      invite_state: "pending" | "accepted" | "declined" | "expired" | "closed";
      linkup_state: "draft" | "broadcasting" | "locked" | "completed" | "expired" | "canceled";
      profile_state: "empty" | "partial" | "complete_mvp" | "complete_full" | "stale";
      region_state: "open" | "waitlisted" | "closed";
      safety_hold_state: "none" | "soft_hold" | "hard_hold";
      subscription_state: "none" | "trialing" | "active" | "past_due" | "canceled" | "unpaid";
      user_state: "unverified" | "verified" | "interviewing" | "active" | "suspended" | "deleted";
    };
    CompositeTypes: Record<never, never>;
  };
  spaces: {
    Tables: {
      answers: {
        Row: {
          accepted_points: number | null;
          author_id: string | null;
          body: string;
          comment_count: number;
          created_at: string;
          deleted_at: string | null;
          hidden_until: string | null;
          id: string;
          is_accepted: boolean;
          question_id: string;
          score: number;
          space_id: string;
          state: string;
          updated_at: string;
        };
        Insert: {
          accepted_points?: number | null;
          author_id?: string | null;
          body: string;
          comment_count?: number;
          created_at?: string;
          deleted_at?: string | null;
          hidden_until?: string | null;
          id?: string;
          is_accepted?: boolean;
          question_id: string;
          score?: number;
          space_id: string;
          state?: string;
          updated_at?: string;
        };
        Update: {
          accepted_points?: number | null;
          author_id?: string | null;
          body?: string;
          comment_count?: number;
          created_at?: string;
          deleted_at?: string | null;
          hidden_until?: string | null;
          id?: string;
          is_accepted?: boolean;
          question_id?: string;
          score?: number;
          space_id?: string;
          state?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "answers_author_id_fkey"; columns: ["author_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "answers_question_id_space_id_fkey"; columns: ["question_id","space_id"]; isOneToOne: false; referencedRelation: "questions"; referencedColumns: ["post_id","space_id"] }];
      };
      assignment_submissions: {
        Row: {
          assignment_id: string;
          feedback: string | null;
          grade: number | null;
          id: string;
          is_late: boolean;
          profile_id: string | null;
          reviewed_at: string | null;
          status: string;
          submission_url: string | null;
          submitted_at: string;
        };
        Insert: {
          assignment_id: string;
          feedback?: string | null;
          grade?: number | null;
          id?: string;
          is_late?: boolean;
          profile_id?: string | null;
          reviewed_at?: string | null;
          status?: string;
          submission_url?: string | null;
          submitted_at?: string;
        };
        Update: {
          assignment_id?: string;
          feedback?: string | null;
          grade?: number | null;
          id?: string;
          is_late?: boolean;
          profile_id?: string | null;
          reviewed_at?: string | null;
          status?: string;
          submission_url?: string | null;
          submitted_at?: string;
        };
        Relationships: [{ foreignKeyName: "assignment_submissions_assignment_id_fkey"; columns: ["assignment_id"]; isOneToOne: false; referencedRelation: "assignments"; referencedColumns: ["id"] }, { foreignKeyName: "assignment_submissions_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
      assignments: {
        Row: {
          created_at: string;
          description: string;
          due_at: string | null;
          id: string;
          rubric: Json;
          title: string;
          updated_at: string;
          workshop_id: string;
        };
        Insert: {
          created_at?: string;
          description?: string;
          due_at?: string | null;
          id?: string;
          rubric?: Json;
          title: string;
          updated_at?: string;
          workshop_id: string;
        };
        Update: {
          created_at?: string;
          description?: string;
          due_at?: string | null;
          id?: string;
          rubric?: Json;
          title?: string;
          updated_at?: string;
          workshop_id?: string;
        };
        Relationships: [{ foreignKeyName: "assignments_workshop_id_fkey"; columns: ["workshop_id"]; isOneToOne: false; referencedRelation: "workshops"; referencedColumns: ["id"] }];
      };
      audit_logs: {
        Row: {
          action: string;
          actor_id: string | null;
          actor_role: string;
          created_at: string;
          entity_id: string | null;
          entity_type: string;
          id: string;
          metadata: Json | null;
          space_id: string | null;
        };
        Insert: {
          action: string;
          actor_id?: string | null;
          actor_role: string;
          created_at?: string;
          entity_id?: string | null;
          entity_type: string;
          id?: string;
          metadata?: Json | null;
          space_id?: string | null;
        };
        Update: {
          action?: string;
          actor_id?: string | null;
          actor_role?: string;
          created_at?: string;
          entity_id?: string | null;
          entity_type?: string;
          id?: string;
          metadata?: Json | null;
          space_id?: string | null;
        };
        Relationships: [];
      };
      automod_rules: {
        Row: {
          config: Json;
          created_at: string;
          enabled: boolean;
          id: string;
          rule_type: string;
          space_id: string;
          updated_at: string;
        };
        Insert: {
          config?: Json;
          created_at?: string;
          enabled?: boolean;
          id?: string;
          rule_type: string;
          space_id: string;
          updated_at?: string;
        };
        Update: {
          config?: Json;
          created_at?: string;
          enabled?: boolean;
          id?: string;
          rule_type?: string;
          space_id?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "automod_rules_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      blocks: {
        Row: {
          blocked_id: string;
          blocker_id: string;
          created_at: string;
        };
        Insert: {
          blocked_id: string;
          blocker_id?: string;
          created_at?: string;
        };
        Update: {
          blocked_id?: string;
          blocker_id?: string;
          created_at?: string;
        };
        Relationships: [{ foreignKeyName: "blocks_blocked_id_fkey"; columns: ["blocked_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "blocks_blocker_id_fkey"; columns: ["blocker_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
      bounties: {
        Row: {
          amount: number;
          closed_at: string | null;
          created_at: string;
          currency: string;
          dispute_balance: number;
          dispute_status: string;
          escrow_balance: number;
          expires_at: string;
          id: string;
          recipient_id: string | null;
          space_id: string | null;
          sponsor_id: string | null;
          status: string;
          target_id: string;
          target_type: string;
          updated_at: string;
        };
        Insert: {
          amount: number;
          closed_at?: string | null;
          created_at?: string;
          currency: string;
          dispute_balance?: number;
          dispute_status?: string;
          escrow_balance?: number;
          expires_at: string;
          id?: string;
          recipient_id?: string | null;
          space_id?: string | null;
          sponsor_id?: string | null;
          status?: string;
          target_id: string;
          target_type: string;
          updated_at?: string;
        };
        Update: {
          amount?: number;
          closed_at?: string | null;
          created_at?: string;
          currency?: string;
          dispute_balance?: number;
          dispute_status?: string;
          escrow_balance?: number;
          expires_at?: string;
          id?: string;
          recipient_id?: string | null;
          space_id?: string | null;
          sponsor_id?: string | null;
          status?: string;
          target_id?: string;
          target_type?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "bounties_recipient_id_fkey"; columns: ["recipient_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "bounties_sponsor_id_fkey"; columns: ["sponsor_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
      bounty_transactions: {
        Row: {
          amount: number;
          bounty_id: string;
          currency: string;
          from_account: string;
          id: string;
          number: number;
          processed_at: string;
          reason: string | null;
          recipient_id: string | null;
          reference: string;
          to_account: string;
          transaction_type: string;
        };
        Insert: {
          amount: number;
          bounty_id: string;
          currency: string;
          from_account: string;
          id?: string;
          number: number;
          processed_at?: string;
          reason?: string | null;
          recipient_id?: string | null;
          reference: string;
          to_account: string;
          transaction_type: string;
        };
        Update: {
          amount?: number;
          bounty_id?: string;
          currency?: string;
          from_account?: string;
          id?: string;
          number?: number;
          processed_at?: string;
          reason?: string | null;
          recipient_id?: string | null;
          reference?: string;
          to_account?: string;
          transaction_type?: string;
        };
        Relationships: [{ foreignKeyName: "bounty_transactions_bounty_id_fkey"; columns: ["bounty_id"]; isOneToOne: false; referencedRelation: "bounties"; referencedColumns: ["id"] }];
      };
      comments: {
        Row: {
          answer_id: string | null;
          author_id: string | null;
          body: string;
          created_at: string;
          deleted_at: string | null;
          hidden_until: string | null;
          id: string;
          mentions: string[];
          parent_id: string | null;
          path: string;
          post_id: string;
          space_id: string;
          state: string;
          thread_root_id: string;
          updated_at: string;
        };
        Insert: {
          answer_id?: string | null;
          author_id?: string | null;
          body: string;
          created_at?: string;
          deleted_at?: string | null;
          hidden_until?: string | null;
          id?: string;
          mentions?: string[];
          parent_id?: string | null;
          path: string;
          post_id: string;
          space_id: string;
          state?: string;
          thread_root_id: string;
          updated_at?: string;
        };
        Update: {
          answer_id?: string | null;
          author_id?: string | null;
          body?: string;
          created_at?: string;
          deleted_at?: string | null;
          hidden_until?: string | null;
          id?: string;
          mentions?: string[];
          parent_id?: string | null;
          path?: string;
          post_id?: string;
          space_id?: string;
          state?: string;
          thread_root_id?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "comments_answer_id_post_id_fkey"; columns: ["answer_id","post_id"]; isOneToOne: false; referencedRelation: "answers"; referencedColumns: ["id","question_id"] }, { foreignKeyName: "comments_author_id_fkey"; columns: ["author_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "comments_parent_id_post_id_fkey"; columns: ["parent_id","post_id"]; isOneToOne: false; referencedRelation: "comments"; referencedColumns: ["id","post_id"] }, { foreignKeyName: "comments_post_id_space_id_fkey"; columns: ["post_id","space_id"]; isOneToOne: false; referencedRelation: "posts"; referencedColumns: ["id","space_id"] }];
      };
      direct_message_messages: {
        Row: {
          attachments: Json;
          body: string;
          created_at: string;
          deleted_at: string | null;
          id: string;
          read_at: string | null;
          sender_id: string | null;
          status: string;
          thread_id: string;
        };
        Insert: {
          attachments?: Json;
          body?: string;
          created_at?: string;
          deleted_at?: string | null;
          id?: string;
          read_at?: string | null;
          sender_id?: string | null;
          status?: string;
          thread_id: string;
        };
        Update: {
          attachments?: Json;
          body?: string;
          created_at?: string;
          deleted_at?: string | null;
          id?: string;
          read_at?: string | null;
          sender_id?: string | null;
          status?: string;
          thread_id?: string;
        };
        Relationships: [{ foreignKeyName: "direct_message_messages_sender_id_fkey"; columns: ["sender_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "direct_message_messages_thread_id_fkey"; columns: ["thread_id"]; isOneToOne: false; referencedRelation: "direct_messages"; referencedColumns: ["id"] }];
      };
      direct_messages: {
        Row: {
          created_at: string;
          id: string;
          initiator_id: string | null;
          last_message_at: string | null;
          recipient_id: string | null;
          status: string;
        };
        Insert: {
          created_at?: string;
          id?: string;
          initiator_id?: string | null;
          last_message_at?: string | null;
          recipient_id?: string | null;
          status?: string;
        };
        Update: {
          created_at?: string;
          id?: string;
          initiator_id?: string | null;
          last_message_at?: string | null;
          recipient_id?: string | null;
          status?: string;
        };
        Relationships: [{ foreignKeyName: "direct_messages_initiator_id_fkey"; columns: ["initiator_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "direct_messages_recipient_id_fkey"; columns: ["recipient_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
      donations: {
        Row: {
          amount: number;
          available_at: string | null;
          charged_amount: number;
          created_at: string;
          currency: string;
          donor_covers_fees: boolean;
          external_id: string | null;
          failure: string | null;
          fee_amount: number;
          first_sent_at: string | null;
          id: string;
          idempotency_key: string | null;
          is_recurring: boolean;
          period_start: string | null;
          pledge_id: string | null;
          profile_id: string | null;
          provider_key: string | null;
          receipt_url: string | null;
          received_amount: number;
          refund_of: string | null;
          refunded_amount: number;
          revision: number;
          settled_at: string | null;
          space_id: string | null;
          status: string;
          target_id: string;
          target_type: string;
          updated_at: string;
        };
        Insert: {
          amount: number;
          available_at?: string | null;
          charged_amount?: number;
          created_at?: string;
          currency: string;
          donor_covers_fees?: boolean;
          external_id?: string | null;
          failure?: string | null;
          fee_amount?: number;
          first_sent_at?: string | null;
          id?: string;
          idempotency_key?: string | null;
          is_recurring?: boolean;
          period_start?: string | null;
          pledge_id?: string | null;
          profile_id?: string | null;
          provider_key?: string | null;
          receipt_url?: string | null;
          received_amount?: number;
          refund_of?: string | null;
          refunded_amount?: number;
          revision?: number;
          settled_at?: string | null;
          space_id?: string | null;
          status?: string;
          target_id: string;
          target_type: string;
          updated_at?: string;
        };
        Update: {
          amount?: number;
          available_at?: string | null;
          charged_amount?: number;
          created_at?: string;
          currency?: string;
          donor_covers_fees?: boolean;
          external_id?: string | null;
          failure?: string | null;
          fee_amount?: number;
          first_sent_at?: string | null;
          id?: string;
          idempotency_key?: string | null;
          is_recurring?: boolean;
          period_start?: string | null;
          pledge_id?: string | null;
          profile_id?: string | null;
          provider_key?: string | null;
          receipt_url?: string | null;
          received_amount?: number;
          refund_of?: string | null;
          refunded_amount?: number;
          revision?: number;
          settled_at?: string | null;
          space_id?: string | null;
          status?: string;
          target_id?: string;
          target_type?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "donations_pledge_id_fkey"; columns: ["pledge_id"]; isOneToOne: false; referencedRelation: "pledges"; referencedColumns: ["id"] }, { foreignKeyName: "donations_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "donations_refund_of_fkey"; columns: ["refund_of"]; isOneToOne: false; referencedRelation: "donations"; referencedColumns: ["id"] }];
      };
      event_access: {
        Row: {
          event_id: string;
          meeting_link: string | null;
          recording_url: string | null;
        };
        Insert: {
          event_id: string;
          meeting_link?: string | null;
          recording_url?: string | null;
        };
        Update: {
          event_id?: string;
          meeting_link?: string | null;
          recording_url?: string | null;
        };
        Relationships: [{ foreignKeyName: "event_access_event_id_fkey"; columns: ["event_id"]; isOneToOne: true; referencedRelation: "events"; referencedColumns: ["id"] }];
      };
      event_coupons: {
        Row: {
          code: string;
          created_at: string;
          discount_type: string;
          discount_value: number;
          event_id: string;
          expires_at: string | null;
          id: string;
          max_redemptions: number | null;
          redemptions: number;
        };
        Insert: {
          code: string;
          created_at?: string;
          discount_type: string;
          discount_value: number;
          event_id: string;
          expires_at?: string | null;
          id?: string;
          max_redemptions?: number | null;
          redemptions?: number;
        };
        Update: {
          code?: string;
          created_at?: string;
          discount_type?: string;
          discount_value?: number;
          event_id?: string;
          expires_at?: string | null;
          id?: string;
          max_redemptions?: number | null;
          redemptions?: number;
        };
        Relationships: [{ foreignKeyName: "event_coupons_event_id_fkey"; columns: ["event_id"]; isOneToOne: false; referencedRelation: "events"; referencedColumns: ["id"] }];
      };
      event_ticket_types: {
        Row: {
          capacity: number | null;
          created_at: string;
          description: string;
          event_id: string;
          id: string;
          name: string;
          places_taken: number;
          price: number;
        };
        Insert: {
          capacity?: number | null;
          created_at?: string;
          description?: string;
          event_id: string;
          id?: string;
          name: string;
          places_taken?: number;
          price?: number;
        };
        Update: {
          capacity?: number | null;
          created_at?: string;
          description?: string;
          event_id?: string;
          id?: string;
          name?: string;
          places_taken?: number;
          price?: number;
        };
        Relationships: [{ foreignKeyName: "event_ticket_types_event_id_fkey"; columns: ["event_id"]; isOneToOne: false; referencedRelation: "events"; referencedColumns: ["id"] }];
      };
      event_tickets: {
        Row: {
          attended: boolean;
          checked_in_at: string | null;
          coupon_id: string | null;
          created_at: string;
          currency: string | null;
          event_end_at: string;
          event_id: string;
          id: string;
          payment_id: string | null;
          price: number;
          profile_id: string | null;
          qr_code: string | null;
          reminded_at: string | null;
          reserved_until: string | null;
          status: string;
          ticket_type: string;
          ticket_type_id: string | null;
          updated_at: string;
        };
        Insert: {
          attended?: boolean;
          checked_in_at?: string | null;
          coupon_id?: string | null;
          created_at?: string;
          currency?: string | null;
          event_end_at: string;
          event_id: string;
          id?: string;
          payment_id?: string | null;
          price: number;
          profile_id?: string | null;
          qr_code?: string | null;
          reminded_at?: string | null;
          reserved_until?: string | null;
          status?: string;
          ticket_type?: string;
          ticket_type_id?: string | null;
          updated_at?: string;
        };
        Update: {
          attended?: boolean;
          checked_in_at?: string | null;
          coupon_id?: string | null;
          created_at?: string;
          currency?: string | null;
          event_end_at?: string;
          event_id?: string;
          id?: string;
          payment_id?: string | null;
          price?: number;
          profile_id?: string | null;
          qr_code?: string | null;
          reminded_at?: string | null;
          reserved_until?: string | null;
          status?: string;
          ticket_type?: string;
          ticket_type_id?: string | null;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "event_tickets_coupon_id_fkey"; columns: ["event_id","coupon_id"]; isOneToOne: false; referencedRelation: "event_coupons"; referencedColumns: ["event_id","id"] }, { foreignKeyName: "event_tickets_event_id_fkey"; columns: ["event_id"]; isOneToOne: false; referencedRelation: "events"; referencedColumns: ["id"] }, { foreignKeyName: "event_tickets_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "event_tickets_ticket_type_id_fkey"; columns: ["event_id","ticket_type_id"]; isOneToOne: false; referencedRelation: "event_ticket_types"; referencedColumns: ["event_id","id"] }];
      };
      event_waitlist: {
        Row: {
          created_at: string;
          event_id: string;
          id: string;
          notified_at: string | null;
          profile_id: string;
          status: string;
        };
        Insert: {
          created_at?: string;
          event_id: string;
          id?: string;
          notified_at?: string | null;
          profile_id: string;
          status?: string;
        };
        Update: {
          created_at?: string;
          event_id?: string;
          id?: string;
          notified_at?: string | null;
          profile_id?: string;
          status?: string;
        };
        Relationships: [{ foreignKeyName: "event_waitlist_event_id_fkey"; columns: ["event_id"]; isOneToOne: false; referencedRelation: "events"; referencedColumns: ["id"] }, { foreignKeyName: "event_waitlist_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
      events: {
        Row: {
          accessibility_notes: string | null;
          capacity: number | null;
          created_at: string;
          currency: string | null;
          description: string;
          end_at: string;
          id: string;
          location: string | null;
          meeting_link: string | null;
          places_taken: number;
          price: number;
          recording_url: string | null;
          space_id: string;
          start_at: string;
          status: string;
          timezone: string;
          title: string;
          updated_at: string;
          venue: string | null;
        };
        Insert: {
          accessibility_notes?: string | null;
          capacity?: number | null;
          created_at?: string;
          currency?: string | null;
          description?: string;
          end_at: string;
          id?: string;
          location?: string | null;
          meeting_link?: string | null;
          places_taken?: number;
          price?: number;
          recording_url?: string | null;
          space_id: string;
          start_at: string;
          status?: string;
          timezone?: string;
          title: string;
          updated_at?: string;
          venue?: string | null;
        };
        Update: {
          accessibility_notes?: string | null;
          capacity?: number | null;
          created_at?: string;
          currency?: string | null;
          description?: string;
          end_at?: string;
          id?: string;
          location?: string | null;
          meeting_link?: string | null;
          places_taken?: number;
          price?: number;
          recording_url?: string | null;
          space_id?: string;
          start_at?: string;
          status?: string;
          timezone?: string;
          title?: string;
          updated_at?: string;
          venue?: string | null;
        };
        Relationships: [{ foreignKeyName: "events_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      feature_flag_audit: {
        Row: {
          actor_id: string | null;
          change_type: string;
          created_at: string;
          flag_key: string;
          id: string;
          payload: Json;
          space_id: string | null;
        };
        Insert: {
          actor_id?: string | null;
          change_type: string;
          created_at?: string;
          flag_key: string;
          id?: string;
          payload: Json;
          space_id?: string | null;
        };
        Update: {
          actor_id?: string | null;
          change_type?: string;
          created_at?: string;
          flag_key?: string;
          id?: string;
          payload?: Json;
          space_id?: string | null;
        };
        Relationships: [];
      };
      follows: {
        Row: {
          created_at: string;
          id: string;
          post_id: string | null;
          profile_id: string;
          seen_at: string;
          space_id: string;
          tag_id: string | null;
        };
        Insert: {
          created_at?: string;
          id?: string;
          post_id?: string | null;
          profile_id?: string;
          seen_at?: string;
          space_id: string;
          tag_id?: string | null;
        };
        Update: {
          created_at?: string;
          id?: string;
          post_id?: string | null;
          profile_id?: string;
          seen_at?: string;
          space_id?: string;
          tag_id?: string | null;
        };
        Relationships: [{ foreignKeyName: "follows_post_id_space_id_fkey"; columns: ["post_id","space_id"]; isOneToOne: false; referencedRelation: "posts"; referencedColumns: ["id","space_id"] }, { foreignKeyName: "follows_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "follows_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }, { foreignKeyName: "follows_tag_id_space_id_fkey"; columns: ["tag_id","space_id"]; isOneToOne: false; referencedRelation: "tags"; referencedColumns: ["id","space_id"] }];
      };
      key_rotations: {
        Row: {
          finished_at: string | null;
          key_version: number;
          resume_token: string | null;
          rows: number;
          started_at: string;
          table_name: string;
          updated_at: string;
        };
        Insert: {
          finished_at?: string | null;
          key_version: number;
          resume_token?: string | null;
          rows?: number;
          started_at?: string;
          table_name: string;
          updated_at?: string;
        };
        Update: {
          finished_at?: string | null;
          key_version?: number;
          resume_token?: string | null;
          rows?: number;
          started_at?: string;
          table_name?: string;
          updated_at?: string;
        };
        Relationships: [];
      };
      materials: {
        Row: {
          created_at: string;
          description: string;
          id: string;
          owner_id: string;
          owner_type: string;
          space_id: string;
          storage_path: string;
          title: string;
          updated_at: string;
          visibility: string;
          workshop_id: string | null;
        };
        Insert: {
          created_at?: string;
          description?: string;
          id?: string;
          owner_id: string;
          owner_type: string;
          space_id: string;
          storage_path: string;
          title: string;
          updated_at?: string;
          visibility?: string;
          workshop_id?: string | null;
        };
        Update: {
          created_at?: string;
          description?: string;
          id?: string;
          owner_id?: string;
          owner_type?: string;
          space_id?: string;
          storage_path?: string;
          title?: string;
          updated_at?: string;
          visibility?: string;
          workshop_id?: string | null;
        };
        Relationships: [{ foreignKeyName: "materials_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }, { foreignKeyName: "materials_workshop_id_fkey"; columns: ["workshop_id"]; isOneToOne: false; referencedRelation: "workshops"; referencedColumns: ["id"] }];
      };
      notification_preferences: {
        Row: {
          channel: string;
          content_type: string;
          id: string;
          preference: string;
          profile_id: string;
          space_id: string | null;
          updated_at: string;
        };
        Insert: {
          channel: string;
          content_type: string;
          id?: string;
          preference: string;
          profile_id?: string;
          space_id?: string | null;
          updated_at?: string;
        };
        Update: {
          channel?: string;
          content_type?: string;
          id?: string;
          preference?: string;
          profile_id?: string;
          space_id?: string | null;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "notification_preferences_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "notification_preferences_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      notifications: {
        Row: {
          channel: string;
          created_at: string;
          delivery_status: string;
          digested_at: string | null;
          id: string;
          payload: Json;
          profile_id: string;
          read_at: string | null;
          space_id: string | null;
          type: string;
        };
        Insert: {
          channel?: string;
          created_at?: string;
          delivery_status?: string;
          digested_at?: string | null;
          id?: string;
          payload?: Json;
          profile_id: string;
          read_at?: string | null;
          space_id?: string | null;
          type: string;
        };
        Update: {
          channel?: string;
          created_at?: string;
          delivery_status?: string;
          digested_at?: string | null;
          id?: string;
          payload?: Json;
          profile_id?: string;
          read_at?: string | null;
          space_id?: string | null;
          type?: string;
        };
        Relationships: [{ foreignKeyName: "notifications_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "notifications_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      payment_methods: {
        Row: {
          created_at: string;
          encrypted_at: string | null;
          expires_at: string | null;
          external_id: string;
          id: string;
          key_version: number;
          last4: string | null;
          pii_ciphertext: string | null;
          pii_iv: string | null;
          pii_tag: string | null;
          profile_id: string;
          provider: string;
          status: string;
          updated_at: string;
        };
        Insert: {
          created_at?: string;
          encrypted_at?: string | null;
          expires_at?: string | null;
          external_id: string;
          id?: string;
          key_version?: number;
          last4?: string | null;
          pii_ciphertext?: string | null;
          pii_iv?: string | null;
          pii_tag?: string | null;
          profile_id?: string;
          provider: string;
          status?: string;
          updated_at?: string;
        };
        Update: {
          created_at?: string;
          encrypted_at?: string | null;
          expires_at?: string | null;
          external_id?: string;
          id?: string;
          key_version?: number;
          last4?: string | null;
          pii_ciphertext?: string | null;
          pii_iv?: string | null;
          pii_tag?: string | null;
          profile_id?: string;
          provider?: string;
          status?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "payment_methods_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
      payout_account_checks: {
        Row: {
          kyc_metadata: Json;
          payout_account_id: string;
        };
        Insert: {
          kyc_metadata: Json;
          payout_account_id: string;
        };
        Update: {
          kyc_metadata?: Json;
          payout_account_id?: string;
        };
        Relationships: [{ foreignKeyName: "payout_account_checks_payout_account_id_fkey"; columns: ["payout_account_id"]; isOneToOne: true; referencedRelation: "payout_accounts"; referencedColumns: ["id"] }];
      };
      payout_accounts: {
        Row: {
          created_at: string;
          encrypted_at: string | null;
          external_account_id: string;
          id: string;
          key_version: number;
          kyc_metadata: Json | null;
          kyc_status: string;
          pii_ciphertext: string | null;
          pii_iv: string | null;
          pii_tag: string | null;
          profile_id: string | null;
          provider: string;
          status: string;
          updated_at: string;
        };
        Insert: {
          created_at?: string;
          encrypted_at?: string | null;
          external_account_id: string;
          id?: string;
          key_version?: number;
          kyc_metadata?: Json | null;
          kyc_status?: string;
          pii_ciphertext?: string | null;
          pii_iv?: string | null;
          pii_tag?: string | null;
          profile_id?: string | null;
          provider: string;
          status?: string;
          updated_at?: string;
        };
        Update: {
          created_at?: string;
          encrypted_at?: string | null;
          external_account_id?: string;
          id?: string;
          key_version?: number;
          kyc_metadata?: Json | null;
          kyc_status?: string;
          pii_ciphertext?: string | null;
          pii_iv?: string | null;
          pii_tag?: string | null;
          profile_id?: string | null;
          provider?: string;
          status?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "payout_accounts_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
      payout_jobs: {
        Row: {
          amount: number;
          attempts: number;
          available_at: string;
          created_at: string;
          currency: string;
          earlier_attempts: number;
          external_id: string | null;
          first_sent_at: string | null;
          id: string;
          idempotency_key: string;
          last_error: string | null;
          payout_account_id: string;
          processed_at: string | null;
          provider_key: string | null;
          revision: number;
          scheduled_for: string;
          status: string;
          updated_at: string;
        };
        Insert: {
          amount: number;
          attempts?: number;
          available_at?: string;
          created_at?: string;
          currency: string;
          earlier_attempts?: number;
          external_id?: string | null;
          first_sent_at?: string | null;
          id?: string;
          idempotency_key?: string;
          last_error?: string | null;
          payout_account_id: string;
          processed_at?: string | null;
          provider_key?: string | null;
          revision?: number;
          scheduled_for?: string;
          status?: string;
          updated_at?: string;
        };
        Update: {
          amount?: number;
          attempts?: number;
          available_at?: string;
          created_at?: string;
          currency?: string;
          earlier_attempts?: number;
          external_id?: string | null;
          first_sent_at?: string | null;
          id?: string;
          idempotency_key?: string;
          last_error?: string | null;
          payout_account_id?: string;
          processed_at?: string | null;
          provider_key?: string | null;
          revision?: number;
          scheduled_for?: string;
          status?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "payout_jobs_payout_account_id_fkey"; columns: ["payout_account_id"]; isOneToOne: false; referencedRelation: "payout_accounts"; referencedColumns: ["id"] }];
      };
      pledges: {
        Row: {
          amount: number;
          cancelled_at: string | null;
          created_at: string;
          currency: string;
          donor_covers_fees: boolean;
          id: string;
          interval: string;
          next_charge_at: string | null;
          obstacle: string | null;
          payment_method_id: string | null;
          period: number;
          profile_id: string | null;
          space_id: string | null;
          starts_at: string;
          status: string;
          target_id: string;
          target_type: string;
          updated_at: string;
        };
        Insert: {
          amount: number;
          cancelled_at?: string | null;
          created_at?: string;
          currency: string;
          donor_covers_fees?: boolean;
          id?: string;
          interval: string;
          next_charge_at?: string | null;
          obstacle?: string | null;
          payment_method_id?: string | null;
          period?: number;
          profile_id?: string | null;
          space_id?: string | null;
          starts_at?: string;
          status?: string;
          target_id: string;
          target_type: string;
          updated_at?: string;
        };
        Update: {
          amount?: number;
          cancelled_at?: string | null;
          created_at?: string;
          currency?: string;
          donor_covers_fees?: boolean;
          id?: string;
          interval?: string;
          next_charge_at?: string | null;
          obstacle?: string | null;
          payment_method_id?: string | null;
          period?: number;
          profile_id?: string | null;
          space_id?: string | null;
          starts_at?: string;
          status?: string;
          target_id?: string;
          target_type?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "pledges_payment_method_id_fkey"; columns: ["payment_method_id","profile_id"]; isOneToOne: false; referencedRelation: "payment_methods"; referencedColumns: ["id","profile_id"] }, { foreignKeyName: "pledges_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
      post_tags: {
        Row: {
          is_published: boolean;
          post_id: string;
          space_id: string;
          tag_id: string;
        };
        Insert: {
          is_published?: boolean;
          post_id: string;
          space_id: string;
          tag_id: string;
        };
        Update: {
          is_published?: boolean;
          post_id?: string;
          space_id?: string;
          tag_id?: string;
        };
        Relationships: [{ foreignKeyName: "post_tags_post_id_space_id_fkey"; columns: ["post_id","space_id"]; isOneToOne: false; referencedRelation: "posts"; referencedColumns: ["id","space_id"] }, { foreignKeyName: "post_tags_tag_id_space_id_fkey"; columns: ["tag_id","space_id"]; isOneToOne: false; referencedRelation: "tags"; referencedColumns: ["id","space_id"] }];
      };
      post_templates: {
        Row: {
          body: string;
          config: Json;
          content_type: string;
          created_at: string;
          id: string;
          space_id: string;
          title: string;
          updated_at: string;
        };
        Insert: {
          body?: string;
          config?: Json;
          content_type?: string;
          created_at?: string;
          id?: string;
          space_id: string;
          title: string;
          updated_at?: string;
        };
        Update: {
          body?: string;
          config?: Json;
          content_type?: string;
          created_at?: string;
          id?: string;
          space_id?: string;
          title?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "post_templates_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      post_versions: {
        Row: {
          content: Json;
          created_at: string;
          created_by: string | null;
          id: string;
          metadata: Json;
          post_id: string;
          version_number: number;
        };
        Insert: {
          content: Json;
          created_at?: string;
          created_by?: string | null;
          id?: string;
          metadata: Json;
          post_id: string;
          version_number: number;
        };
        Update: {
          content?: Json;
          created_at?: string;
          created_by?: string | null;
          id?: string;
          metadata?: Json;
          post_id?: string;
          version_number?: number;
        };
        Relationships: [{ foreignKeyName: "post_versions_created_by_fkey"; columns: ["created_by"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "post_versions_post_id_fkey"; columns: ["post_id"]; isOneToOne: false; referencedRelation: "posts"; referencedColumns: ["id"] }];
      };
      posts: {
        Row: {
          author_id: string | null;
          body: string;
          comment_count: number;
          content: Json;
          created_at: string;
          deleted_at: string | null;
          hidden_until: string | null;
          id: string;
          locked_at: string | null;
          pinned_at: string | null;
          post_type: string;
          score: number;
          space_id: string;
          state: string;
          template_id: string | null;
          title: string;
          updated_at: string;
        };
        Insert: {
          author_id?: string | null;
          body?: string;
          comment_count?: number;
          content?: Json;
          created_at?: string;
          deleted_at?: string | null;
          hidden_until?: string | null;
          id?: string;
          locked_at?: string | null;
          pinned_at?: string | null;
          post_type?: string;
          score?: number;
          space_id: string;
          state?: string;
          template_id?: string | null;
          title: string;
          updated_at?: string;
        };
        Update: {
          author_id?: string | null;
          body?: string;
          comment_count?: number;
          content?: Json;
          created_at?: string;
          deleted_at?: string | null;
          hidden_until?: string | null;
          id?: string;
          locked_at?: string | null;
          pinned_at?: string | null;
          post_type?: string;
          score?: number;
          space_id?: string;
          state?: string;
          template_id?: string | null;
          title?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "posts_author_id_fkey"; columns: ["author_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "posts_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }, { foreignKeyName: "posts_template_id_space_id_fkey"; columns: ["template_id","space_id"]; isOneToOne: false; referencedRelation: "post_templates"; referencedColumns: ["id","space_id"] }];
      };
      privilege_thresholds: {
        Row: {
          action: string;
          created_at: string;
          id: string;
          required_points: number;
          space_id: string;
        };
        Insert: {
          action: string;
          created_at?: string;
          id?: string;
          required_points: number;
          space_id: string;
        };
        Update: {
          action?: string;
          created_at?: string;
          id?: string;
          required_points?: number;
          space_id?: string;
        };
        Relationships: [{ foreignKeyName: "privilege_thresholds_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      profiles: {
        Row: {
          avatar_url: string | null;
          created_at: string | null;
          display_name: string | null;
          id: string;
        };
        Insert: {
          avatar_url?: string | null;
          created_at?: string | null;
          display_name?: string | null;
          id: string;
        };
        Update: {
          avatar_url?: string | null;
          created_at?: string | null;
          display_name?: string | null;
          id?: string;
        };
        Relationships: [];
      };
      questions: {
        Row: {
          accepted_answer_id: string | null;
          answer_count: number;
          bounty_amount: number | null;
          bounty_currency: string | null;
          bounty_expires_at: string | null;
          close_reason: string | null;
          closed_at: string | null;
          closed_by: string | null;
          post_id: string;
          post_type: string;
          space_id: string;
        };
        Insert: {
          accepted_answer_id?: string | null;
          answer_count?: number;
          bounty_amount?: number | null;
          bounty_currency?: string | null;
          bounty_expires_at?: string | null;
          close_reason?: string | null;
          closed_at?: string | null;
          closed_by?: string | null;
          post_id: string;
          post_type?: string;
          space_id: string;
        };
        Update: {
          accepted_answer_id?: string | null;
          answer_count?: number;
          bounty_amount?: number | null;
          bounty_currency?: string | null;
          bounty_expires_at?: string | null;
          close_reason?: string | null;
          closed_at?: string | null;
          closed_by?: string | null;
          post_id?: string;
          post_type?: string;
          space_id?: string;
        };
        Relationships: [{ foreignKeyName: "questions_closed_by_fkey"; columns: ["closed_by"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "questions_post_id_fkey"; columns: ["post_id","space_id","post_type"]; isOneToOne: true; referencedRelation: "posts"; referencedColumns: ["id","space_id","post_type"] }];
      };
      quota_usage: {
        Row: {
          quota: string;
          resets_at: string;
          used: number;
          user_id: string;
        };
        Insert: {
          quota: string;
          resets_at: string;
          used: number;
          user_id: string;
        };
        Update: {
          quota?: string;
          resets_at?: string;
          used?: number;
          user_id?: string;
        };
        Relationships: [];
      };
      report_evidence: {
        Row: {
          author: string;
          content: Json;
          created_at: string;
          report_id: string;
        };
        Insert: {
          author: string;
          content: Json;
          created_at?: string;
          report_id: string;
        };
        Update: {
          author?: string;
          content?: Json;
          created_at?: string;
          report_id?: string;
        };
        Relationships: [{ foreignKeyName: "report_evidence_report_id_fkey"; columns: ["report_id"]; isOneToOne: true; referencedRelation: "reports"; referencedColumns: ["id"] }];
      };
      reported_payments: {
        Row: {
          amount: number | null;
          created_at: string;
          currency: string | null;
          partial_refund_ids: string[];
          partly_refunded: number;
          payment_id: string;
          reason: string | null;
          refund_fee: number;
          refund_id: string | null;
          status: string;
          target_id: string;
          target_type: string;
          updated_at: string;
        };
        Insert: {
          amount?: number | null;
          created_at?: string;
          currency?: string | null;
          partial_refund_ids?: string[];
          partly_refunded?: number;
          payment_id: string;
          reason?: string | null;
          refund_fee?: number;
          refund_id?: string | null;
          status?: string;
          target_id: string;
          target_type: string;
          updated_at?: string;
        };
        Update: {
          amount?: number | null;
          created_at?: string;
          currency?: string | null;
          partial_refund_ids?: string[];
          partly_refunded?: number;
          payment_id?: string;
          reason?: string | null;
          refund_fee?: number;
          refund_id?: string | null;
          status?: string;
          target_id?: string;
          target_type?: string;
          updated_at?: string;
        };
        Relationships: [];
      };
      reports: {
        Row: {
          automatic: boolean;
          created_at: string;
          handled_at: string | null;
          handled_by: string | null;
          id: string;
          reason: string;
          reported_id: string | null;
          reporter_id: string | null;
          resolution_notes: string | null;
          space_id: string | null;
          status: string;
          target_id: string;
          target_type: string;
        };
        Insert: {
          automatic?: boolean;
          created_at?: string;
          handled_at?: string | null;
          handled_by?: string | null;
          id?: string;
          reason: string;
          reported_id?: string | null;
          reporter_id?: string | null;
          resolution_notes?: string | null;
          space_id?: string | null;
          status?: string;
          target_id: string;
          target_type: string;
        };
        Update: {
          automatic?: boolean;
          created_at?: string;
          handled_at?: string | null;
          handled_by?: string | null;
          id?: string;
          reason?: string;
          reported_id?: string | null;
          reporter_id?: string | null;
          resolution_notes?: string | null;
          space_id?: string | null;
          status?: string;
          target_id?: string;
          target_type?: string;
        };
        Relationships: [{ foreignKeyName: "reports_handled_by_fkey"; columns: ["handled_by"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "reports_reported_id_fkey"; columns: ["reported_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "reports_reporter_id_fkey"; columns: ["reporter_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "reports_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      reputation_aggregates: {
        Row: {
          decayed_points: number;
          event_points: number;
          last_decay_at: string;
          month_points: number;
          profile_id: string;
          space_id: string;
          total_points: number;
        };
        Insert: {
          decayed_points?: number;
          event_points?: number;
          last_decay_at?: string;
          month_points?: number;
          profile_id: string;
          space_id: string;
          total_points?: number;
        };
        Update: {
          decayed_points?: number;
          event_points?: number;
          last_decay_at?: string;
          month_points?: number;
          profile_id?: string;
          space_id?: string;
          total_points?: number;
        };
        Relationships: [{ foreignKeyName: "reputation_aggregates_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "reputation_aggregates_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      reputation_events: {
        Row: {
          created_at: string;
          event_type: string;
          id: string;
          metadata: Json;
          points: number;
          profile_id: string;
          space_id: string;
        };
        Insert: {
          created_at?: string;
          event_type: string;
          id?: string;
          metadata?: Json;
          points: number;
          profile_id: string;
          space_id: string;
        };
        Update: {
          created_at?: string;
          event_type?: string;
          id?: string;
          metadata?: Json;
          points?: number;
          profile_id?: string;
          space_id?: string;
        };
        Relationships: [{ foreignKeyName: "reputation_events_profile_id_space_id_fkey"; columns: ["profile_id","space_id"]; isOneToOne: false; referencedRelation: "reputation_aggregates"; referencedColumns: ["profile_id","space_id"] }];
      };
      reputation_months: {
        Row: {
          event_type: string;
          events: number;
          month: string;
          points: number;
          profile_id: string;
          space_id: string;
        };
        Insert: {
          event_type: string;
          events: number;
          month: string;
          points: number;
          profile_id: string;
          space_id: string;
        };
        Update: {
          event_type?: string;
          events?: number;
          month?: string;
          points?: number;
          profile_id?: string;
          space_id?: string;
        };
        Relationships: [{ foreignKeyName: "reputation_months_profile_id_space_id_fkey"; columns: ["profile_id","space_id"]; isOneToOne: false; referencedRelation: "reputation_aggregates"; referencedColumns: ["profile_id","space_id"] }];
      };
      sanctions: {
        Row: {
          appeal: string | null;
          appealed_at: string | null;
          by_staff: boolean | null;
          created_at: string;
          created_by: string | null;
          ended_at: string | null;
          ended_by: string | null;
          expires_at: string | null;
          id: string;
          profile_id: string | null;
          reason: string;
          space_id: string | null;
          status: string;
          target_id: string | null;
          target_type: string | null;
          type: string;
          was_member: boolean | null;
        };
        Insert: {
          appeal?: string | null;
          appealed_at?: string | null;
          by_staff?: boolean | null;
          created_at?: string;
          created_by?: string | null;
          ended_at?: string | null;
          ended_by?: string | null;
          expires_at?: string | null;
          id?: string;
          profile_id?: string | null;
          reason: string;
          space_id?: string | null;
          status?: string;
          target_id?: string | null;
          target_type?: string | null;
          type: string;
          was_member?: boolean | null;
        };
        Update: {
          appeal?: string | null;
          appealed_at?: string | null;
          by_staff?: boolean | null;
          created_at?: string;
          created_by?: string | null;
          ended_at?: string | null;
          ended_by?: string | null;
          expires_at?: string | null;
          id?: string;
          profile_id?: string | null;
          reason?: string;
          space_id?: string | null;
          status?: string;
          target_id?: string | null;
          target_type?: string | null;
          type?: string;
          was_member?: boolean | null;
        };
        Relationships: [{ foreignKeyName: "sanctions_created_by_fkey"; columns: ["created_by"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "sanctions_ended_by_fkey"; columns: ["ended_by"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "sanctions_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "sanctions_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      space_members: {
        Row: {
          banned_until: string | null;
          invited_at: string | null;
          invited_by: string | null;
          joined_at: string;
          last_active_at: string | null;
          profile_id: string;
          role: string;
          space_id: string;
          status: string;
          suspended_role: string | null;
        };
        Insert: {
          banned_until?: string | null;
          invited_at?: string | null;
          invited_by?: string | null;
          joined_at?: string;
          last_active_at?: string | null;
          profile_id: string;
          role?: string;
          space_id: string;
          status?: string;
          suspended_role?: string | null;
        };
        Update: {
          banned_until?: string | null;
          invited_at?: string | null;
          invited_by?: string | null;
          joined_at?: string;
          last_active_at?: string | null;
          profile_id?: string;
          role?: string;
          space_id?: string;
          status?: string;
          suspended_role?: string | null;
        };
        Relationships: [{ foreignKeyName: "space_members_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "space_members_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      space_rules: {
        Row: {
          id: string;
          position: number;
          space_id: string;
          type: string;
          value: Json;
        };
        Insert: {
          id?: string;
          position: number;
          space_id: string;
          type: string;
          value: Json;
        };
        Update: {
          id?: string;
          position?: number;
          space_id?: string;
          type?: string;
          value?: Json;
        };
        Relationships: [{ foreignKeyName: "space_rules_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      spaces: {
        Row: {
          created_at: string;
          created_by: string | null;
          description: string;
          feature_flags: Json;
          id: string;
          language: string;
          name: string;
          rules: string;
          slug: string;
          updated_at: string;
          visibility: string;
        };
        Insert: {
          created_at?: string;
          created_by?: string | null;
          description?: string;
          feature_flags?: Json;
          id?: string;
          language?: string;
          name: string;
          rules?: string;
          slug: string;
          updated_at?: string;
          visibility?: string;
        };
        Update: {
          created_at?: string;
          created_by?: string | null;
          description?: string;
          feature_flags?: Json;
          id?: string;
          language?: string;
          name?: string;
          rules?: string;
          slug?: string;
          updated_at?: string;
          visibility?: string;
        };
        Relationships: [{ foreignKeyName: "spaces_created_by_fkey"; columns: ["created_by"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
      tag_synonyms: {
        Row: {
          created_at: string;
          created_by: string | null;
          id: string;
          space_id: string;
          status: string;
          synonym_tag_id: string;
          tag_id: string;
        };
        Insert: {
          created_at?: string;
          created_by?: string | null;
          id?: string;
          space_id: string;
          status?: string;
          synonym_tag_id: string;
          tag_id: string;
        };
        Update: {
          created_at?: string;
          created_by?: string | null;
          id?: string;
          space_id?: string;
          status?: string;
          synonym_tag_id?: string;
          tag_id?: string;
        };
        Relationships: [{ foreignKeyName: "tag_synonyms_created_by_fkey"; columns: ["created_by"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "tag_synonyms_synonym_tag_id_space_id_fkey"; columns: ["synonym_tag_id","space_id"]; isOneToOne: false; referencedRelation: "tags"; referencedColumns: ["id","space_id"] }, { foreignKeyName: "tag_synonyms_tag_id_space_id_fkey"; columns: ["tag_id","space_id"]; isOneToOne: false; referencedRelation: "tags"; referencedColumns: ["id","space_id"] }];
      };
      tags: {
        Row: {
          created_at: string;
          description: string;
          id: string;
          name: string;
          post_count: number;
          space_id: string;
        };
        Insert: {
          created_at?: string;
          description?: string;
          id?: string;
          name: string;
          post_count?: number;
          space_id: string;
        };
        Update: {
          created_at?: string;
          description?: string;
          id?: string;
          name?: string;
          post_count?: number;
          space_id?: string;
        };
        Relationships: [{ foreignKeyName: "tags_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      topic_pages: {
        Row: {
          featured_ids: Json;
          hero_content: Json;
          layout: Json;
          space_id: string;
          tag_id: string;
          updated_at: string;
        };
        Insert: {
          featured_ids?: Json;
          hero_content?: Json;
          layout?: Json;
          space_id: string;
          tag_id: string;
          updated_at?: string;
        };
        Update: {
          featured_ids?: Json;
          hero_content?: Json;
          layout?: Json;
          space_id?: string;
          tag_id?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "topic_pages_tag_id_space_id_fkey"; columns: ["tag_id","space_id"]; isOneToOne: true; referencedRelation: "tags"; referencedColumns: ["id","space_id"] }];
      };
      votes: {
        Row: {
          answer_id: string | null;
          created_at: string;
          id: string;
          points: number | null;
          post_id: string | null;
          profile_id: string | null;
          space_id: string;
          value: number;
        };
        Insert: {
          answer_id?: string | null;
          created_at?: string;
          id?: string;
          points?: number | null;
          post_id?: string | null;
          profile_id?: string | null;
          space_id: string;
          value: number;
        };
        Update: {
          answer_id?: string | null;
          created_at?: string;
          id?: string;
          points?: number | null;
          post_id?: string | null;
          profile_id?: string | null;
          space_id?: string;
          value?: number;
        };
        Relationships: [{ foreignKeyName: "votes_answer_id_space_id_fkey"; columns: ["answer_id","space_id"]; isOneToOne: false; referencedRelation: "answers"; referencedColumns: ["id","space_id"] }, { foreignKeyName: "votes_post_id_space_id_fkey"; columns: ["post_id","space_id"]; isOneToOne: false; referencedRelation: "posts"; referencedColumns: ["id","space_id"] }, { foreignKeyName: "votes_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
      webhook_deliveries: {
        Row: {
          attempts: number;
          available_at: string;
          created_at: string;
          event_type: string;
          id: string;
          last_error: string | null;
          payload: Json | null;
          response_code: number | null;
          sent_at: string | null;
          status: string;
          webhook_id: string;
        };
        Insert: {
          attempts?: number;
          available_at?: string;
          created_at?: string;
          event_type?: string;
          id?: string;
          last_error?: string | null;
          payload?: Json | null;
          response_code?: number | null;
          sent_at?: string | null;
          status?: string;
          webhook_id: string;
        };
        Update: {
          attempts?: number;
          available_at?: string;
          created_at?: string;
          event_type?: string;
          id?: string;
          last_error?: string | null;
          payload?: Json | null;
          response_code?: number | null;
          sent_at?: string | null;
          status?: string;
          webhook_id?: string;
        };
        Relationships: [{ foreignKeyName: "webhook_deliveries_webhook_id_fkey"; columns: ["webhook_id"]; isOneToOne: false; referencedRelation: "webhooks"; referencedColumns: ["id"] }];
      };
      webhooks: {
        Row: {
          created_at: string;
          event_types: string[];
          id: string;
          last_delivery_at: string | null;
          secret: string | null;
          space_id: string | null;
          status: string;
          target_url: string;
          updated_at: string;
        };
        Insert: {
          created_at?: string;
          event_types?: string[];
          id?: string;
          last_delivery_at?: string | null;
          secret?: string | null;
          space_id?: string | null;
          status?: string;
          target_url: string;
          updated_at?: string;
        };
        Update: {
          created_at?: string;
          event_types?: string[];
          id?: string;
          last_delivery_at?: string | null;
          secret?: string | null;
          space_id?: string | null;
          status?: string;
          target_url?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "webhooks_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
      workshop_enrollments: {
        Row: {
          completed_at: string | null;
          created_at: string;
          feedback_score: number | null;
          id: string;
          profile_id: string | null;
          progress: number;
          status: string;
          updated_at: string;
          workshop_id: string;
        };
        Insert: {
          completed_at?: string | null;
          created_at?: string;
          feedback_score?: number | null;
          id?: string;
          profile_id?: string | null;
          progress?: number;
          status?: string;
          updated_at?: string;
          workshop_id: string;
        };
        Update: {
          completed_at?: string | null;
          created_at?: string;
          feedback_score?: number | null;
          id?: string;
          profile_id?: string | null;
          progress?: number;
          status?: string;
          updated_at?: string;
          workshop_id?: string;
        };
        Relationships: [{ foreignKeyName: "workshop_enrollments_profile_id_fkey"; columns: ["profile_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }, { foreignKeyName: "workshop_enrollments_workshop_id_fkey"; columns: ["workshop_id"]; isOneToOne: false; referencedRelation: "workshops"; referencedColumns: ["id"] }];
      };
      workshop_session_links: {
        Row: {
          meeting_link: string;
          session_id: string;
          workshop_id: string;
        };
        Insert: {
          meeting_link: string;
          session_id: string;
          workshop_id: string;
        };
        Update: {
          meeting_link?: string;
          session_id?: string;
          workshop_id?: string;
        };
        Relationships: [{ foreignKeyName: "workshop_session_links_session_id_fkey"; columns: ["session_id"]; isOneToOne: true; referencedRelation: "workshop_sessions"; referencedColumns: ["id"] }];
      };
      workshop_sessions: {
        Row: {
          created_at: string;
          end_at: string;
          id: string;
          location: string | null;
          meeting_link: string | null;
          session_number: number;
          start_at: string;
          updated_at: string;
          workshop_id: string;
        };
        Insert: {
          created_at?: string;
          end_at: string;
          id?: string;
          location?: string | null;
          meeting_link?: string | null;
          session_number: number;
          start_at: string;
          updated_at?: string;
          workshop_id: string;
        };
        Update: {
          created_at?: string;
          end_at?: string;
          id?: string;
          location?: string | null;
          meeting_link?: string | null;
          session_number?: number;
          start_at?: string;
          updated_at?: string;
          workshop_id?: string;
        };
        Relationships: [{ foreignKeyName: "workshop_sessions_workshop_id_fkey"; columns: ["workshop_id"]; isOneToOne: false; referencedRelation: "workshops"; referencedColumns: ["id"] }];
      };
      workshops: {
        Row: {
          created_at: string;
          curriculum: Json;
          description: string;
          id: string;
          materials_url: string | null;
          prerequisites: string;
          space_id: string;
          status: string;
          title: string;
          updated_at: string;
        };
        Insert: {
          created_at?: string;
          curriculum?: Json;
          description?: string;
          id?: string;
          materials_url?: string | null;
          prerequisites?: string;
          space_id: string;
          status?: string;
          title: string;
          updated_at?: string;
        };
        Update: {
          created_at?: string;
          curriculum?: Json;
          description?: string;
          id?: string;
          materials_url?: string | null;
          prerequisites?: string;
          space_id?: string;
          status?: string;
          title?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "workshops_space_id_fkey"; columns: ["space_id"]; isOneToOne: false; referencedRelation: "spaces"; referencedColumns: ["id"] }];
      };
    };
    Views: {
      active_sanctions: {
        Row: {
          expires_at: string | null;
          id: string | null;
          profile_id: string | null;
          space_id: string | null;
          target_id: string | null;
          target_type: string | null;
          type: string | null;
        };
        Relationships: [];
      };
      own_memberships: {
        Row: {
          role: string | null;
          space_id: string | null;
        };
        Relationships: [];
      };
      report_cases: {
        Row: {
          claimed_by: string | null;
          first_reported_at: string | null;
          reasons: string[] | null;
          report_id: string | null;
          reported_id: string | null;
          reports: number | null;
          space_id: string | null;
          target_id: string | null;
          target_type: string | null;
        };
        Relationships: [];
      };
      unread: {
        Row: {
          follow_id: string | null;
          items: number | null;
          last_at: string | null;
          post_id: string | null;
          seen_at: string | null;
          space_id: string | null;
          tag_id: string | null;
        };
        Relationships: [];
      };
    };
    Functions: {
      accept_answer: { Args: { answer_id: string | null }; Returns: boolean };
      answered_comments: { Args: { post_id: string | null }; Returns: { id: string; parent_id: string; thread_root_id: string; path: string; answer_id: string }[] };
      answers: { Args: { "": Database["spaces"]["Tables"]["questions"]["Row"] }; Returns: Database["spaces"]["Tables"]["answers"]["Row"][]; SetofOptions: { from: "questions"; to: "answers"; isOneToOne: false; isSetofReturn: true } } | { Args: { "": Database["spaces"]["Tables"]["posts"]["Row"] }; Returns: Database["spaces"]["Tables"]["answers"]["Row"][]; SetofOptions: { from: "posts"; to: "answers"; isOneToOne: false; isSetofReturn: true } };
      appeal_sanction: { Args: { sanction_id: string | null; appeal: string | null }; Returns: undefined };
      backfill_reputation: { Args: { resume?: string | null; batch?: number | null }; Returns: string };
      book_ticket: { Args: { event_id: string | null; coupon?: string | null; ticket_type?: string | null }; Returns: Database["spaces"]["Tables"]["event_tickets"]["Row"]; SetofOptions: { from: "*"; to: "event_tickets"; isOneToOne: true; isSetofReturn: false } };
      bounty_balances: { Args: { bounty_id: string | null }; Returns: { account: string; balance: number }[] };
      cancel_event: { Args: { event_id: string | null }; Returns: undefined };
      cancel_ticket: { Args: { ticket_id: string | null }; Returns: undefined };
      check_in: { Args: { qr_code: string | null; event_id?: string | null }; Returns: Database["spaces"]["Tables"]["event_tickets"]["Row"]; SetofOptions: { from: "*"; to: "event_tickets"; isOneToOne: true; isSetofReturn: false } };
      claim_due_pledges: { Args: { how_many: number | null; at?: string | null; fee_rate?: number | null; fixed_fees?: Json | null }; Returns: Database["spaces"]["Tables"]["donations"]["Row"][]; SetofOptions: { from: "*"; to: "donations"; isOneToOne: false; isSetofReturn: true } };
      claim_payout_jobs: { Args: { how_many: number | null; at?: string | null }; Returns: Database["spaces"]["Tables"]["payout_jobs"]["Row"][]; SetofOptions: { from: "*"; to: "payout_jobs"; isOneToOne: false; isSetofReturn: true } };
      claim_report: { Args: { report_id: string | null }; Returns: Database["spaces"]["Tables"]["reports"]["Row"]; SetofOptions: { from: "*"; to: "reports"; isOneToOne: true; isSetofReturn: false } };
      claim_webhook_deliveries: { Args: { how_many: number | null; at?: string | null }; Returns: { delivery_id: string; attempt: number; target_url: string; event_type: string; body: string; signed_at: number; signature: string }[] };
      close_question: { Args: { question_id: string | null; reason: string | null }; Returns: boolean };
      comment_thread: { Args: { post_id: string | null }; Returns: { id: string; answer_id: string; parent_id: string; thread_root_id: string; depth: number; author_id: string; body: string; state: string; created_at: string }[] };
      complete_donation: { Args: { donation_id: string | null; external_id: string | null; fee_amount?: number | null; receipt_url?: string | null }; Returns: Database["spaces"]["Tables"]["donations"]["Row"]; SetofOptions: { from: "*"; to: "donations"; isOneToOne: true; isSetofReturn: false } };
      complete_event: { Args: { event_id: string | null }; Returns: undefined };
      create_space: { Args: { slug: string | null; name: string | null; visibility?: string | null; description?: string | null; rules?: string | null }; Returns: Database["spaces"]["Tables"]["spaces"]["Row"]; SetofOptions: { from: "*"; to: "spaces"; isOneToOne: true; isSetofReturn: false } };
      currency_decimals: { Args: { currency: string | null }; Returns: number };
      decay_factor: { Args: { elapsed: string | null }; Returns: number };
      decay_reputation: { Args: { batch?: number | null; at?: string | null }; Returns: number };
      delete_answer: { Args: { answer_id: string | null }; Returns: boolean };
      delete_comment: { Args: { comment_id: string | null }; Returns: boolean };
      delete_message: { Args: { message_id: string | null }; Returns: boolean };
      delete_post: { Args: { post_id: string | null }; Returns: boolean };
      discounted_price: { Args: { price: number | null; currency: string | null; discount_type: string | null; discount_value: number | null }; Returns: number };
      dispute_bounty: { Args: { bounty_id: string | null; reason: string | null }; Returns: Database["spaces"]["Tables"]["bounties"]["Row"]; SetofOptions: { from: "*"; to: "bounties"; isOneToOne: true; isSetofReturn: false } };
      donation_fee: { Args: { amount: number | null; currency: string | null; rate: number | null; fixed_fee: number | null; donor_covers_fees: boolean | null }; Returns: number };
      donation_totals: { Args: { target_type: string | null; target_id: string | null }; Returns: { currency: string; donations: number; given: number; fees: number; refunded: number; received: number }[] };
      due_notifications: { Args: { how_many: number | null; at?: string | null }; Returns: Database["spaces"]["Tables"]["notifications"]["Row"][]; SetofOptions: { from: "*"; to: "notifications"; isOneToOne: false; isSetofReturn: true } };
      editable_post: { Args: { post_id: string | null }; Returns: boolean };
      emit_event: { Args: { space_id: string | null; event_type: string | null; payload: Json | null }; Returns: undefined };
      enqueue_bounty_payouts: { Args: { recipient_id?: string | null }; Returns: number };
      enqueue_payout: { Args: { idempotency_key: string | null; payout_account_id: string | null; amount: number | null; currency: string | null; scheduled_for?: string | null }; Returns: Database["spaces"]["Tables"]["payout_jobs"]["Row"]; SetofOptions: { from: "*"; to: "payout_jobs"; isOneToOne: true; isSetofReturn: false } };
      event_links: { Args: { event_id: string | null }; Returns: { meeting_link: string; recording_url: string }[] };
      expire_bounties: { Args: { how_many: number | null; at?: string | null }; Returns: Database["spaces"]["Tables"]["bounties"]["Row"][]; SetofOptions: { from: "*"; to: "bounties"; isOneToOne: false; isSetofReturn: true } };
      expire_sanctions: { Args: Record<never, never>; Returns: number };
      fail_donation: { Args: { donation_id: string | null; failure: string | null; definite?: boolean | null }; Returns: Database["spaces"]["Tables"]["donations"]["Row"]; SetofOptions: { from: "*"; to: "donations"; isOneToOne: true; isSetofReturn: false } };
      few_readable_spaces: { Args: Record<never, never>; Returns: string[] };
      finish_payout_job: { Args: { job_id: string | null; attempt: number | null; external_id?: string | null; failure?: string | null; at?: string | null; definite?: boolean | null }; Returns: boolean };
      finish_webhook_delivery: { Args: { delivery_id: string | null; attempt: number | null; response_code?: number | null; failure?: string | null; at?: string | null }; Returns: boolean };
      fits_currency: { Args: { amount: number | null; currency: string | null }; Returns: boolean };
      front_page: { Args: { sort?: string | null; space_id?: string | null; page_size?: number | null; after_id?: string | null }; Returns: Database["spaces"]["Tables"]["posts"]["Row"][]; SetofOptions: { from: "*"; to: "posts"; isOneToOne: false; isSetofReturn: true } };
      fund_bounty: { Args: { bounty_id: string | null; reference: string | null }; Returns: Database["spaces"]["Tables"]["bounties"]["Row"]; SetofOptions: { from: "*"; to: "bounties"; isOneToOne: true; isSetofReturn: false } };
      grade_submission: { Args: { submission_id: string | null; grade: number | null; feedback?: string | null }; Returns: Database["spaces"]["Tables"]["assignment_submissions"]["Row"]; SetofOptions: { from: "*"; to: "assignment_submissions"; isOneToOne: true; isSetofReturn: false } };
      has_privilege: { Args: { profile_id: string | null; space_id: string | null; action: string | null }; Returns: boolean };
      hot_rank: { Args: { score: number | null; created_at: string | null }; Returns: number };
      inbox: { Args: { before_at?: string | null; before_id?: string | null; page_size?: number | null }; Returns: Database["spaces"]["Tables"]["direct_messages"]["Row"][]; SetofOptions: { from: "*"; to: "direct_messages"; isOneToOne: false; isSetofReturn: true } };
      invite_member: { Args: { space_id: string | null; profile_id: string | null }; Returns: string };
      is_public_https: { Args: { url: string | null }; Returns: boolean };
      is_site_banned: { Args: Record<never, never>; Returns: boolean };
      is_staff: { Args: Record<never, never>; Returns: boolean };
      is_time_zone: { Args: { name: string | null }; Returns: boolean };
      join_space: { Args: { space_id: string | null }; Returns: string };
      join_waitlist: { Args: { event_id: string | null }; Returns: Database["spaces"]["Tables"]["event_waitlist"]["Row"]; SetofOptions: { from: "*"; to: "event_waitlist"; isOneToOne: true; isSetofReturn: false } };
      joinable_space_ids: { Args: Record<never, never>; Returns: string[] };
      joinable_workshop_ids: { Args: Record<never, never>; Returns: string[] };
      key_versions: { Args: { at?: string | null }; Returns: { table_name: string; key_version: number; rows: number; oldest: string; due: boolean }[] };
      leave_space: { Args: { space_id: string | null }; Returns: boolean };
      leave_waitlist: { Args: { event_id: string | null }; Returns: boolean };
      lock_thread: { Args: { post_id: string | null; locked?: boolean | null }; Returns: boolean };
      log_staff_action: { Args: { action: string | null; entity_type: string | null; entity_id?: string | null; space_id?: string | null; details?: Json | null }; Returns: string };
      mark_all_read: { Args: { space_id?: string | null }; Returns: number };
      mark_read: { Args: { notification_id: string | null }; Returns: boolean };
      mark_seen: { Args: { follow_id?: string | null }; Returns: number };
      mark_thread_read: { Args: { thread_id: string | null }; Returns: number };
      may_moderate: { Args: { space_id: string | null }; Returns: boolean };
      may_read_answer: { Args: { answer_id: string | null }; Returns: boolean };
      may_read_event: { Args: { event_id: string | null }; Returns: boolean };
      may_read_post: { Args: { post_id: string | null }; Returns: boolean };
      may_read_space: { Args: { space_id: string | null }; Returns: boolean };
      may_read_workshop: { Args: { workshop_id: string | null }; Returns: boolean };
      may_see_space: { Args: { space_id: string | null }; Returns: boolean };
      may_take_part: { Args: { space_id: string | null }; Returns: boolean };
      may_write_in: { Args: { space_id: string | null }; Returns: boolean };
      merge_tags: { Args: { from_tag_id: string | null; into_tag_id: string | null }; Returns: number };
      moderated_assignment_ids: { Args: Record<never, never>; Returns: string[] };
      moderated_event_ids: { Args: Record<never, never>; Returns: string[] };
      moderated_space_ids: { Args: Record<never, never>; Returns: string[] };
      moderated_workshop_ids: { Args: Record<never, never>; Returns: string[] };
      money_target_space: { Args: { target_type: string | null; target_id: string | null }; Returns: { is_there: boolean; space_id: string } };
      move_comment: { Args: { comment_id: string | null; parent_id: string | null }; Returns: boolean };
      my_event_ids: { Args: Record<never, never>; Returns: string[] };
      my_workshop_ids: { Args: Record<never, never>; Returns: string[] };
      notify: { Args: { profile_id: string | null; type: string | null; payload?: Json | null; space_id?: string | null }; Returns: undefined };
      open_assignment_ids: { Args: Record<never, never>; Returns: string[] };
      own_bounty_ids: { Args: Record<never, never>; Returns: string[] };
      own_payout_account_ids: { Args: Record<never, never>; Returns: string[] };
      owned_space_ids: { Args: Record<never, never>; Returns: string[] };
      pay_ticket: { Args: { ticket_id: string | null; payment_id: string | null }; Returns: Database["spaces"]["Tables"]["event_tickets"]["Row"]; SetofOptions: { from: "*"; to: "event_tickets"; isOneToOne: true; isSetofReturn: false } };
      period_start: { Args: { anchor: string | null; interval: string | null; number: number | null }; Returns: string };
      pin_post: { Args: { post_id: string | null; pinned?: boolean | null }; Returns: boolean };
      privileged_space_ids: { Args: { action: string | null }; Returns: string[] };
      profiles: { Args: { "": Database["spaces"]["Tables"]["space_members"]["Row"] }; Returns: Database["spaces"]["Tables"]["profiles"]["Row"]; SetofOptions: { from: "space_members"; to: "profiles"; isOneToOne: true; isSetofReturn: true } };
      publish_event: { Args: { event_id: string | null }; Returns: undefined };
      questions: { Args: { "": Database["spaces"]["Tables"]["answers"]["Row"] }; Returns: Database["spaces"]["Tables"]["questions"]["Row"]; SetofOptions: { from: "answers"; to: "questions"; isOneToOne: true; isSetofReturn: true } };
      readable_event_ids: { Args: Record<never, never>; Returns: string[] };
      readable_space_ids: { Args: Record<never, never>; Returns: string[] };
      readable_workshop_ids: { Args: Record<never, never>; Returns: string[] };
      refresh_search: { Args: { space_id: string | null }; Returns: number };
      refund_donation: { Args: { donation_id: string | null; idempotency_key: string | null; amount?: number | null }; Returns: Database["spaces"]["Tables"]["donations"]["Row"]; SetofOptions: { from: "*"; to: "donations"; isOneToOne: true; isSetofReturn: false } };
      refunds_due: { Args: Record<never, never>; Returns: Database["spaces"]["Tables"]["reported_payments"]["Row"][]; SetofOptions: { from: "*"; to: "reported_payments"; isOneToOne: false; isSetofReturn: true } };
      refuse_banned: { Args: { table_id: string | null }; Returns: boolean };
      refuse_outsider: { Args: { table_id: string | null; thing: string | null; id: string | null }; Returns: boolean };
      release_bounty: { Args: { bounty_id: string | null; recipient_id?: string | null }; Returns: Database["spaces"]["Tables"]["bounties"]["Row"]; SetofOptions: { from: "*"; to: "bounties"; isOneToOne: true; isSetofReturn: false } };
      release_places: { Args: Record<never, never>; Returns: number };
      remind_ticket_holders: { Args: Record<never, never>; Returns: number };
      remove_member: { Args: { space_id: string | null; profile_id: string | null }; Returns: boolean };
      reopen_question: { Args: { question_id: string | null }; Returns: boolean };
      replay_webhook_delivery: { Args: { delivery_id: string | null }; Returns: string };
      report_bounty_payment: { Args: { bounty_id: string | null; payment_id: string | null }; Returns: Database["spaces"]["Tables"]["reported_payments"]["Row"]; SetofOptions: { from: "*"; to: "reported_payments"; isOneToOne: true; isSetofReturn: false } };
      report_refund: { Args: { payment_id: string | null; refund_id: string | null; fee_amount?: number | null; amount?: number | null }; Returns: Database["spaces"]["Tables"]["reported_payments"]["Row"]; SetofOptions: { from: "*"; to: "reported_payments"; isOneToOne: true; isSetofReturn: false } };
      report_ticket_payment: { Args: { ticket_id: string | null; payment_id: string | null }; Returns: Database["spaces"]["Tables"]["reported_payments"]["Row"]; SetofOptions: { from: "*"; to: "reported_payments"; isOneToOne: true; isSetofReturn: false } };
      reputation: { Args: { profile_id: string | null; space_id: string | null; at?: string | null }; Returns: number };
      require_not_banned: { Args: { space_id: string | null }; Returns: undefined };
      require_open_thread: { Args: { post_id: string | null; author_id: string | null }; Returns: undefined };
      require_privilege: { Args: { space_id: string | null; action: string | null }; Returns: undefined };
      require_writer: { Args: { space_id: string | null; writer_id: string | null }; Returns: undefined };
      resolve_dispute: { Args: { bounty_id: string | null; recipient_id?: string | null }; Returns: Database["spaces"]["Tables"]["bounties"]["Row"]; SetofOptions: { from: "*"; to: "bounties"; isOneToOne: true; isSetofReturn: false } };
      resolve_report: { Args: { report_id: string | null; resolution: string | null; notes?: string | null }; Returns: Database["spaces"]["Tables"]["reports"]["Row"]; SetofOptions: { from: "*"; to: "reports"; isOneToOne: true; isSetofReturn: false } };
      resolve_tag: { Args: { tag_id: string | null }; Returns: string };
      restore_content: { Args: { target_type: string | null; target_id: string | null }; Returns: boolean };
      retry_payout_job: { Args: { job_id: string | null }; Returns: boolean };
      reverse_sanction: { Args: { sanction_id: string | null }; Returns: undefined };
      rotate_keys: { Args: { table_name: string | null; new_version: number | null; how_many?: number | null }; Returns: { id: string; key_version: number; pii_ciphertext: string; pii_iv: string; pii_tag: string }[] };
      round_half_even: { Args: { amount: number | null; decimals: number | null; divisor?: number | null }; Returns: number };
      sanction: { Args: { profile_id: string | null; type: string | null; reason: string | null; space_id?: string | null; expires_at?: string | null }; Returns: Database["spaces"]["Tables"]["sanctions"]["Row"]; SetofOptions: { from: "*"; to: "sanctions"; isOneToOne: true; isSetofReturn: false } };
      sanction_content: { Args: { target_type: string | null; target_id: string | null; type: string | null; reason: string | null; expires_at?: string | null }; Returns: Database["spaces"]["Tables"]["sanctions"]["Row"]; SetofOptions: { from: "*"; to: "sanctions"; isOneToOne: true; isSetofReturn: false } };
      search: { Args: { query: string | null; space_id?: string | null; page_size?: number | null; skip?: number | null }; Returns: { kind: string; id: string; space_slug: string; post_id: string; title: string; excerpt: string; author_id: string; author_name: string; score: number; created_at: string }[] };
      send_announcements: { Args: Record<never, never>; Returns: boolean };
      send_message: { Args: { recipient_id: string | null; body: string | null; attachments?: Json | null }; Returns: string };
      set_member_role: { Args: { space_id: string | null; profile_id: string | null; role: string | null }; Returns: boolean };
      set_member_status: { Args: { space_id: string | null; profile_id: string | null; status: string | null }; Returns: boolean };
      store_rotated: { Args: { table_name: string | null; new_version: number | null; ids: string[] | null; old_ivs: string[] | null; ciphertexts: string[] | null; ivs: string[] | null; tags: string[] | null }; Returns: number };
      submit_donation: { Args: { donation_id: string | null; external_id: string | null }; Returns: Database["spaces"]["Tables"]["donations"]["Row"]; SetofOptions: { from: "*"; to: "donations"; isOneToOne: true; isSetofReturn: false } };
      submit_payout_job: { Args: { job_id: string | null; attempt: number | null; external_id: string | null }; Returns: boolean };
      take_digest: { Args: { profile_id: string | null }; Returns: { space_id: string; type: string; unread: number; first_at: string; last_at: string }[] };
      thread_messages: { Args: { thread_id: string | null; before_id?: string | null; page_size?: number | null }; Returns: Database["spaces"]["Tables"]["direct_message_messages"]["Row"][]; SetofOptions: { from: "*"; to: "direct_message_messages"; isOneToOne: false; isSetofReturn: true } };
      unaccept_answer: { Args: { question_id: string | null }; Returns: boolean };
      unsettled_payments: { Args: { at?: string | null }; Returns: { table_name: string; id: string; provider_key: string; external_id: string; since: string; if_paid: string; if_failed: string }[] };
      uphold_sanction: { Args: { sanction_id: string | null }; Returns: undefined };
      uuid_v7: { Args: Record<never, never>; Returns: string };
      valid_currency: { Args: { currency: string | null }; Returns: boolean };
      visible_space_ids: { Args: Record<never, never>; Returns: string[] };
      vote_points: { Args: { value: number | null }; Returns: number };
      workshop_links: { Args: { workshop_id: string | null }; Returns: { session_number: number; meeting_link: string }[] };
      writable_space_ids: { Args: Record<never, never>; Returns: string[] };
    };
    Enums: Record<never, never>;
    CompositeTypes: Record<never, never>;
  };
  tenancy: {
    Tables: {
      activities: {
        Row: {
          created_at: string;
          customer_id: string | null;
          id: string;
          metadata: Json | null;
          organization_id: string;
          type: string;
        };
        Insert: {
          created_at?: string;
          customer_id?: string | null;
          id?: string;
          metadata?: Json | null;
          organization_id?: string;
          type: string;
        };
        Update: {
          created_at?: string;
          customer_id?: string | null;
          id?: string;
          metadata?: Json | null;
          organization_id?: string;
          type?: string;
        };
        Relationships: [{ foreignKeyName: "activities_customer_id_fkey"; columns: ["customer_id","organization_id"]; isOneToOne: false; referencedRelation: "customers"; referencedColumns: ["id","organization_id"] }, { foreignKeyName: "activities_organization_id_fkey"; columns: ["organization_id"]; isOneToOne: false; referencedRelation: "organizations"; referencedColumns: ["id"] }];
      };
      ai_usage_log: {
        Row: {
          cost_usd: number;
          created_at: string;
          date: string;
          id: string;
          input_tokens: number;
          model: string;
          month_id: string;
          organization_id: string;
          output_tokens: number;
          query_id: string;
          user_id: string;
        };
        Insert: {
          cost_usd?: number;
          created_at?: string;
          date: string;
          id?: string;
          input_tokens?: number;
          model: string;
          month_id: string;
          organization_id: string;
          output_tokens?: number;
          query_id: string;
          user_id: string;
        };
        Update: {
          cost_usd?: number;
          created_at?: string;
          date?: string;
          id?: string;
          input_tokens?: number;
          model?: string;
          month_id?: string;
          organization_id?: string;
          output_tokens?: number;
          query_id?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "ai_usage_log_month_id_fkey"; columns: ["month_id"]; isOneToOne: false; referencedRelation: "ai_usage_months"; referencedColumns: ["id"] }, { foreignKeyName: "ai_usage_log_organization_id_fkey"; columns: ["organization_id"]; isOneToOne: false; referencedRelation: "organizations"; referencedColumns: ["id"] }];
      };
      ai_usage_months: {
        Row: {
          cost_usd: number;
          id: string;
          month: string;
          organization_id: string;
        };
        Insert: {
          cost_usd?: number;
          id?: string;
          month: string;
          organization_id: string;
        };
        Update: {
          cost_usd?: number;
          id?: string;
          month?: string;
          organization_id?: string;
        };
        Relationships: [{ foreignKeyName: "ai_usage_months_organization_id_fkey"; columns: ["organization_id"]; isOneToOne: false; referencedRelation: "organizations"; referencedColumns: ["id"] }];
      };
      audit_logs: {
        Row: {
          action: string;
          created_at: string;
          id: string;
          new_data: Json | null;
          old_data: Json | null;
          organization_id: string;
          record_id: string | null;
          role: string;
          table_name: string;
          user_id: string | null;
        };
        Insert: {
          action: string;
          created_at?: string;
          id?: string;
          new_data?: Json | null;
          old_data?: Json | null;
          organization_id: string;
          record_id?: string | null;
          role?: string;
          table_name: string;
          user_id?: string | null;
        };
        Update: {
          action?: string;
          created_at?: string;
          id?: string;
          new_data?: Json | null;
          old_data?: Json | null;
          organization_id?: string;
          record_id?: string | null;
          role?: string;
          table_name?: string;
          user_id?: string | null;
        };
        Relationships: [];
      };
      customers: {
        Row: {
          company: string | null;
          created_at: string;
          deleted_at: string | null;
          email: string | null;
          id: string;
          industry: string | null;
          last_purchase_date: string | null;
          name: string;
          organization_id: string;
          status: string;
          total_revenue: number;
          updated_at: string;
        };
        Insert: {
          company?: string | null;
          created_at?: string;
          deleted_at?: string | null;
          email?: string | null;
          id?: string;
          industry?: string | null;
          last_purchase_date?: string | null;
          name: string;
          organization_id?: string;
          status: string;
          total_revenue?: number;
          updated_at?: string;
        };
        Update: {
          company?: string | null;
          created_at?: string;
          deleted_at?: string | null;
          email?: string | null;
          id?: string;
          industry?: string | null;
          last_purchase_date?: string | null;
          name?: string;
          organization_id?: string;
          status?: string;
          total_revenue?: number;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "customers_organization_id_fkey"; columns: ["organization_id"]; isOneToOne: false; referencedRelation: "organizations"; referencedColumns: ["id"] }];
      };
      organization_invitations: {
        Row: {
          accepted_at: string | null;
          accepted_by: string | null;
          created_at: string;
          email: string;
          expires_at: string;
          id: string;
          invited_by: string | null;
          organization_id: string;
          role: string;
        };
        Insert: {
          accepted_at?: string | null;
          accepted_by?: string | null;
          created_at?: string;
          email: string;
          expires_at?: string;
          id?: string;
          invited_by?: string | null;
          organization_id: string;
          role?: string;
        };
        Update: {
          accepted_at?: string | null;
          accepted_by?: string | null;
          created_at?: string;
          email?: string;
          expires_at?: string;
          id?: string;
          invited_by?: string | null;
          organization_id?: string;
          role?: string;
        };
        Relationships: [{ foreignKeyName: "organization_invitations_organization_id_fkey"; columns: ["organization_id"]; isOneToOne: false; referencedRelation: "organizations"; referencedColumns: ["id"] }];
      };
      organization_members: {
        Row: {
          id: string;
          joined_at: string;
          organization_id: string;
          role: string;
          user_id: string;
        };
        Insert: {
          id?: string;
          joined_at?: string;
          organization_id: string;
          role?: string;
          user_id: string;
        };
        Update: {
          id?: string;
          joined_at?: string;
          organization_id?: string;
          role?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "organization_members_organization_id_fkey"; columns: ["organization_id"]; isOneToOne: false; referencedRelation: "organizations"; referencedColumns: ["id"] }, { foreignKeyName: "organization_members_user_id_fkey"; columns: ["user_id"]; isOneToOne: false; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
      organizations: {
        Row: {
          admin_count: number;
          ai_monthly_budget_usd: number | null;
          created_at: string;
          id: string;
          name: string;
          slug: string;
          updated_at: string;
        };
        Insert: {
          admin_count?: number;
          ai_monthly_budget_usd?: number | null;
          created_at?: string;
          id?: string;
          name: string;
          slug: string;
          updated_at?: string;
        };
        Update: {
          admin_count?: number;
          ai_monthly_budget_usd?: number | null;
          created_at?: string;
          id?: string;
          name?: string;
          slug?: string;
          updated_at?: string;
        };
        Relationships: [];
      };
      profiles: {
        Row: {
          avatar_url: string | null;
          created_at: string;
          email: string;
          full_name: string | null;
          id: string;
          organization_id: string | null;
          role: string;
          updated_at: string;
        };
        Insert: {
          avatar_url?: string | null;
          created_at?: string;
          email: string;
          full_name?: string | null;
          id?: string;
          organization_id?: string | null;
          role?: string;
          updated_at?: string;
        };
        Update: {
          avatar_url?: string | null;
          created_at?: string;
          email?: string;
          full_name?: string | null;
          id?: string;
          organization_id?: string | null;
          role?: string;
          updated_at?: string;
        };
        Relationships: [{ foreignKeyName: "profiles_organization_id_fkey"; columns: ["organization_id"]; isOneToOne: false; referencedRelation: "organizations"; referencedColumns: ["id"] }];
      };
      quota_usage: {
        Row: {
          quota: string;
          resets_at: string;
          used: number;
          user_id: string;
        };
        Insert: {
          quota: string;
          resets_at: string;
          used: number;
          user_id: string;
        };
        Update: {
          quota?: string;
          resets_at?: string;
          used?: number;
          user_id?: string;
        };
        Relationships: [];
      };
      revenue: {
        Row: {
          amount: number;
          category: string | null;
          created_at: string;
          customer_id: string | null;
          date: string;
          description: string | null;
          id: string;
          organization_id: string;
        };
        Insert: {
          amount: number;
          category?: string | null;
          created_at?: string;
          customer_id?: string | null;
          date: string;
          description?: string | null;
          id?: string;
          organization_id?: string;
        };
        Update: {
          amount?: number;
          category?: string | null;
          created_at?: string;
          customer_id?: string | null;
          date?: string;
          description?: string | null;
          id?: string;
          organization_id?: string;
        };
        Relationships: [{ foreignKeyName: "revenue_customer_id_fkey"; columns: ["customer_id","organization_id"]; isOneToOne: false; referencedRelation: "customers"; referencedColumns: ["id","organization_id"] }, { foreignKeyName: "revenue_organization_id_fkey"; columns: ["organization_id"]; isOneToOne: false; referencedRelation: "organizations"; referencedColumns: ["id"] }];
      };
      user_preferences: {
        Row: {
          theme_preference: string;
          updated_at: string;
          user_id: string;
        };
        Insert: {
          theme_preference?: string;
          updated_at?: string;
          user_id?: string;
        };
        Update: {
          theme_preference?: string;
          updated_at?: string;
          user_id?: string;
        };
        Relationships: [{ foreignKeyName: "user_preferences_user_id_fkey"; columns: ["user_id"]; isOneToOne: true; referencedRelation: "profiles"; referencedColumns: ["id"] }];
      };
    };
    Views: {
      ai_usage_by_day: {
        Row: {
          cost_usd: number | null;
          date: string | null;
          input_tokens: number | null;
          model: string | null;
          organization_id: string | null;
          output_tokens: number | null;
          queries: number | null;
        };
        Relationships: [];
      };
    };
    Functions: {
      accept_invitation: { Args: { invitation_id: string | null }; Returns: string };
      administered_organization_id: { Args: Record<never, never>; Returns: string };
      close_organization: { Args: { slug: string | null }; Returns: undefined };
      colleagues: { Args: { organization_id?: string | null }; Returns: { user_id: string; full_name: string; avatar_url: string; role: string }[] };
      create_organization: { Args: { name: string | null; slug: string | null }; Returns: Database["tenancy"]["Tables"]["organizations"]["Row"]; SetofOptions: { from: "*"; to: "organizations"; isOneToOne: true; isSetofReturn: false } };
      current_organization_id: { Args: Record<never, never>; Returns: string };
      delete_customer: { Args: { customer_id: string | null }; Returns: undefined };
      hand_over_organization: { Args: { member_id: string | null; organization_id?: string | null }; Returns: undefined };
      invite_member: { Args: { email: string | null; role?: string | null; organization_id?: string | null }; Returns: string };
      my_invitations: { Args: Record<never, never>; Returns: { invitation_id: string; organization_name: string; role: string; invited_by: string; expires_at: string }[] };
      record_ai_usage: { Args: { organization_id: string | null; user_id: string | null; query_id: string | null; model: string | null; input_tokens: number | null; output_tokens: number | null; cost_usd: number | null; date?: string | null }; Returns: string };
      remove_member: { Args: { member_id: string | null; organization_id?: string | null }; Returns: undefined };
      restore_customer: { Args: { customer_id: string | null }; Returns: undefined };
      set_member_role: { Args: { member_id: string | null; role: string | null; organization_id?: string | null }; Returns: undefined };
      switch_organization: { Args: { organization_id: string | null }; Returns: Database["tenancy"]["Tables"]["organizations"]["Row"]; SetofOptions: { from: "*"; to: "organizations"; isOneToOne: true; isSetofReturn: false } };
    };
    Enums: Record<never, never>;
    CompositeTypes: Record<never, never>;
  };
};
