class User < ActiveRecord::Base
  has_many :replies, dependent: :destroy
end
