"""The tables of the application."""
# Each table also has `id` and `body`. In SQL, @posts and @posts.user_id stand for the present names, and KEY_TYPE for the type of keys.
TABLES = {
    "users": "@users.health_note text, @users.salary int, city text, @users.shares_salary boolean",
    "posts": "@posts.user_id KEY_TYPE NOT NULL, @posts.comment_count int NOT NULL DEFAULT 0, @posts.top_score int",
    "photos": "@photos.post_id KEY_TYPE NOT NULL",
    "comments": "@comments.user_id KEY_TYPE NOT NULL, @comments.post_id KEY_TYPE NOT NULL, @comments.score int",
    "consents": "user_id KEY_TYPE NOT NULL, category text, enabled boolean NOT NULL, UNIQUE (user_id, category)",
    "friendships": "@friendships.a KEY_TYPE, b KEY_TYPE, UNIQUE (@friendships.a, b)",
    "choices": "event int NOT NULL, chooser KEY_TYPE NOT NULL, target KEY_TYPE NOT NULL, @choices.choice boolean NOT NULL,"
               " UNIQUE (event, chooser, target)",
    "contacts": "event int NOT NULL, a KEY_TYPE NOT NULL, b KEY_TYPE NOT NULL, UNIQUE (event, a, b), CHECK (a < b)",
}
PARTIES = ["friendships.a", "friendships.b", "choices.chooser", "choices.target", "contacts.a", "contacts.b"]
PARENTS = {"photos.post_id": "posts", "comments.post_id": "posts",
           **dict.fromkeys([*PARTIES, "consents.user_id", "comments.user_id", "posts.user_id"], "users")}
COLUMNS = ["users.health_note", "users.shares_salary", "posts.user_id", "posts.body", "posts.comment_count", "photos.post_id",
           "comments.post_id", "comments.score", "choices.choice"]
