class CreateTables < ActiveRecord::Migration[6.1]
  def change
    create_table(:users) { |t| t.string :email }
    create_table(:jobs) { |t| t.text :task }
    create_table(:versions) { |t| t.text :object }
    create_table :topics do |t|
      t.string :title
      t.integer :reply_count, null: false, default: 0
      t.datetime :last_reply_at
    end
    create_table :replies do |t|
      t.references :topic, :user, null: false, foreign_key: true
      t.text :body
      t.datetime :created_at, null: false
      t.index %i[topic_id created_at]
    end
  end
end
